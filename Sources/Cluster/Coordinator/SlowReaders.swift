/// The replicas that recently did not answer an eventually consistent operation in time. For two seconds, eventually
/// consistent writes do not wait for such a replica, and eventually consistent reads ask other nodes first. Only the
/// event loop may use this list.
///
/// [Otherwise: a node freezes. The failure detector needs seconds to notice, and until then every operation that asks
/// this node first is delayed.]
final class SlowReaders {
    private let clock: any TimeSource
    private var entries: [(member: MemberIndex, endMilliseconds: UInt64)] = []

    init(clock: any TimeSource) {
        self.clock = clock
    }

    func note(_ member: MemberIndex) {
        entries.removeAll { $0.member == member }
        entries.append((member, clock.monotonicMilliseconds + CoordinatorLimits.slowMilliseconds))
    }

    func contains(_ member: MemberIndex) -> Bool {
        guard !entries.isEmpty else { return false }
        let now = clock.monotonicMilliseconds
        entries.removeAll { $0.endMilliseconds <= now }
        return entries.contains { $0.member == member }
    }
}
