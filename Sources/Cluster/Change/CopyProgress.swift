/// How far a member has copied the partitions that it gets by the change of the members that is under way.
package struct CopyProgress: Equatable, Sendable {
    /// The number of partitions that a membership change newly assigns to the member, and how many of them it has
    /// copied from other members.
    package var partitions = 0
    package var copiedPartitions = 0
    package var items: UInt64 = 0
    package var bytes: UInt64 = 0
    /// How long the member has been copying the partitions that a membership change gives it, in milliseconds.
    package var milliseconds: UInt64 = 0

    package init() {}

    /// The number of items that the member still has to copy for a membership change, extrapolated from the partitions
    /// copied so far. Nil until the first partition is copied.
    package var remainingItems: UInt64? { remaining(items) }
    package var remainingBytes: UInt64? { remaining(bytes) }
    package var remainingMilliseconds: UInt64? { remaining(milliseconds) }

    private func remaining(_ done: UInt64) -> UInt64? {
        if copiedPartitions == partitions { return 0 }
        guard copiedPartitions > 0 else { return nil }
        return UInt64(Double(done) / Double(copiedPartitions) * Double(partitions - copiedPartitions))
    }
}

/// During a membership change, asks the other members once per second how far they have copied the partitions that are
/// newly assigned to them. This lets every member show operators the overall progress.
final class CopyProgressPoll {
    private static let intervalMilliseconds: UInt64 = 1_000

    private unowned let calls: any PeerCalls
    private let clock: any TimeSource
    private let settings: MemberSettings
    private(set) var known: [MemberIndex: CopyProgress] = [:]
    /// The members that are no longer asked how far they have copied their new partitions, because they run an earlier
    /// program version that does not support this request.
    private var silent: Set<MemberIndex> = []
    private var nextAt: UInt64 = 0
    private let startedAt: UInt64

    init(calls: any PeerCalls, dependencies: MemberDependencies) {
        self.calls = calls
        clock = dependencies.clock
        settings = dependencies.settings
        startedAt = clock.monotonicMilliseconds
    }

    /// The milliseconds since this node began to take part in the current membership change.
    var ageMilliseconds: UInt64 { clock.monotonicMilliseconds.subtractingToZero(startedAt) }

    func tick() {
        let (now, roster) = (clock.monotonicMilliseconds, calls.roster)
        guard now >= nextAt else { return }
        nextAt = now + Self.intervalMilliseconds
        for member in roster.record.next?.members ?? [] where member != roster.selfIndex && !silent.contains(member) {
            guard roster.liveness(of: member).answers else { continue }
            calls.call(
                member, .change(.progress), over: .bulk, trace: .none,
                timeoutMilliseconds: settings.replicaTimeoutMilliseconds
            ) { [self] answer in
                switch answer {
                case .success(.progress(let progress)): known[member] = progress
                case .failure(.rejected): silent.insert(member)
                default: break
                }
            }
        }
    }
}
