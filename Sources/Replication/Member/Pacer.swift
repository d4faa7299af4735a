/// Shares out the time that background work may take from clients. Each task knows the pause that it needs alone. While
/// several are at work, each pauses that many times as long, so that together they cost what one does and none starves.
package final class Pacer {
    package enum Work: Hashable {
        case hints(MemberIndex)
        case antiEntropy, copy, release, backfill, expiry
    }

    /// For how long after its pause a task still counts as being at work.
    private static let stepMilliseconds: UInt64 = 100

    /// Whether this node is serving clients. No task pauses otherwise.
    package let isBusy: () -> Bool
    private var pauseEnds: [Work: UInt64] = [:]

    package init(isBusy: @escaping () -> Bool) { self.isBusy = isBusy }

    /// Returns the end of a pause that begins at `start`, in milliseconds of the monotonic clock.
    package func pause(_ work: Work, milliseconds: UInt64, from start: UInt64) -> UInt64 {
        let others = pauseEnds.count { $0.key != work && $0.value + Self.stepMilliseconds > start }
        let end = start + milliseconds * UInt64(1 + others)
        pauseEnds[work] = end
        return end
    }
}
