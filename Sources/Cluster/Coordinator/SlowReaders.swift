/// A list of slow replicas: an eventual operation has recently waited for each of them in vain. For a while, eventual
/// writes do not wait for them, and eventual reads ask other nodes first.
///
/// [Otherwise: a node freezes. The failure detector suspects it after seconds, and until then each eventual operation
/// that prefers it waits.] With this list, each client waits only once in two seconds. Bound to the loop.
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
