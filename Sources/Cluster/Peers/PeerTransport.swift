/// The network: sends a message to a peer and returns its answer. Bound to the loop.
package protocol PeerTransport: AnyObject {
    /// Sends `message` to the peer at `address` and passes the peer's answer, or the failure, to `completion`.
    /// `completion` is called once: after `send` has returned, and soon after the timeout at the latest. The peer may
    /// receive the message twice.
    func send(
        _ message: [UInt8], over lane: PeerLane, to address: String, timeoutMilliseconds: UInt64,
        completion: @escaping (Result<[UInt8], PeerFailure>) -> Void)

    /// Sends a message with calls, as `send` does. `spans` are the ids of the spans that record these calls. By these
    /// ids, the transport can find the trace headers (`tracestate` and `baggage`) of the clients' requests and send
    /// them along.
    func send(
        _ message: [UInt8], withCallsOf spans: [UInt64], over lane: PeerLane, to address: String,
        timeoutMilliseconds: UInt64, completion: @escaping (Result<[UInt8], PeerFailure>) -> Void)

    /// Called when a message to `address` has reached this node itself instead of a peer. If `address` contains a host
    /// name, later messages go to another IP address of that name, and the result is true.
    func leaveOwnNode(at address: String) -> Bool
}

extension PeerTransport {
    package func leaveOwnNode(at address: String) -> Bool { false }

    package func send(
        _ message: [UInt8], withCallsOf spans: [UInt64], over lane: PeerLane, to address: String,
        timeoutMilliseconds: UInt64, completion: @escaping (Result<[UInt8], PeerFailure>) -> Void
    ) {
        send(message, over: lane, to: address, timeoutMilliseconds: timeoutMilliseconds, completion: completion)
    }
}

/// The kinds of traffic to a peer, called lanes. They have separate queues and connections, so that a read never waits
/// behind a write that waits for the disk, and neither waits behind a large page.
package enum PeerLane: Int, CaseIterable, Sendable {
    case reads
    case writes
    /// The queue and connections for scans, table operations, hint replay, anti-entropy, read repair and purges.
    case bulk
    case gossip
}

package enum PeerFailure: Error, Equatable, Sendable {
    /// The connection was refused: the process is down. The peer did not receive the message.
    case refused
    /// The connection to the peer failed for another reason than a refusal. The peer did not receive the message.
    case unreachable(String)
    /// The peer's response did not arrive in time. The peer may have received the message.
    case timedOut
    /// The connection broke or the answer was invalid. The peer may have received the message.
    case broken(String)
    /// The peer rejected the message, with the reason. It may still have processed the message: HTTP may deliver a
    /// message twice, and the peer may have accepted the other copy.
    case rejected(String)

    package var mayHaveArrived: Bool {
        switch self {
        case .refused, .unreachable: false
        case .timedOut, .broken, .rejected: true
        }
    }
}

extension PeerFailure: CustomStringConvertible {
    package var description: String {
        switch self {
        case .refused: "connection refused"
        case .unreachable(let why): "unreachable: \(why)"
        case .timedOut: "timed out"
        case .broken(let why): "invalid answer or broken connection: \(why)"
        case .rejected(let why): "rejected: \(why)"
        }
    }
}
