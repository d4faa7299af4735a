/// Refuses a write that lay unread for a second if its client has closed the connection. [Otherwise: a put waits at a
/// frozen node. Its retry and a newer put succeed elsewhere. The node resumes, and undoes the newer one.]
///
/// The kernel knows both facts. Asking it costs system calls, so it is asked only after the event loop has stalled.
package final class LateWrites {
    private static let lateMilliseconds: UInt64 = 1_000
    /// The time after a stall within which the node has read the requests that were waiting.
    private static let backlogMilliseconds: UInt64 = 10_000
    /// A request of this size fits the receive window of a new connection.
    private static let windowBytes: Int = 16_384

    private var tickedAt: UInt64 = EventLoop.monotonicNanoseconds() / 1_000_000
    private var resumedAt: UInt64?

    package init() {}

    /// Must be called several times a second.
    package func tick() {
        // The loop's cached time would hide a stall within the present iteration.
        let now = EventLoop.monotonicNanoseconds() / 1_000_000
        if now - tickedAt >= Self.lateMilliseconds { resumedAt = now }
        if let resumed = resumedAt, now - resumed > Self.backlogMilliseconds { resumedAt = nil }
        tickedAt = now
    }

    /// `isRepeated` is for clients that repeat a request unasked, perhaps behind a proxy that keeps the connection.
    package func check(_ exchange: Exchange, isRepeated: Bool = false) throws(Failure) {
        tick()
        guard let resumedAt, exchange.head.method != .head, isRepeated || exchange.hasClientClosed else { return }
        // The kernel knows only the age of the last bytes: the rest of a large body, or the closing alert of TLS.
        let hidesAge = exchange.isEncrypted || exchange.outcome.requestBytes > Self.windowBytes
        let wasWaiting = exchange.receivedAtNanoseconds / 1_000_000 < resumedAt + Self.lateMilliseconds
        guard hidesAge && wasWaiting || exchange.millisecondsUnread >= Self.lateMilliseconds else { return }
        let sign = isRepeated ? "may have repeated it" : "has closed its connection"
        var failure = Failure(.notReady, "the write is not applied: this node was stalled, and the client \(sign)")
        failure.unavailable = Unavailable(notBegun: .notReady(failure.message))
        failure.shed = .late
        throw failure
    }
}
