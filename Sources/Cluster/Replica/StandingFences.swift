/// Tracks the ages of this replica's fences. A fence is a promise to refuse writes of a key that are older than a
/// pending conditional write. Event loop thread only.
///
/// A fence normally ends within milliseconds, when its conditional write arrives. If the coordinator fails, the fence
/// stays. This node then rewrites the key's newest item under a new version, so that the conditional write has either
/// taken effect or never will. [Otherwise: the coordinator of a put-if-absent dies with its write on one disk. The item
/// appears a year later, when another write of the key reads that disk.]
final class StandingFences {
    private struct Fence {
        var version: Version
        /// Since when this replica has been waiting for a conditional write of the key, in milliseconds of the
        /// monotonic clock.
        let since: UInt64
        /// Whether the replica's promise to refuse older writes was read from the disk, so that its true age is
        /// unknown.
        let isLoaded: Bool
        /// When this node next tries to decide the outcome of the conditional write, if that is still unfinished then.
        var settledAt: UInt64
    }

    let holdOff: FenceHoldOff
    private let store: any ReplicaStore
    private let clock: any TimeSource
    /// Returns whether this node is still a replica of the key. If a membership change has moved the key to other
    /// nodes, this node need not clean up after an interrupted conditional write of that key.
    private let isHeld: (RowPlace) -> Bool
    private var known: [RowPlace: Fence] = [:]

    init(store: any ReplicaStore, clock: any TimeSource, isHeld: @escaping (RowPlace) -> Bool = { _ in true }) {
        self.store = store
        self.clock = clock
        self.isHeld = isHeld
        holdOff = FenceHoldOff(clock: clock)
        refresh()
    }

    /// Records when this replica promised to refuse writes of a key below `version` (granted a fence). `held` is the
    /// version of its item. Called before the coordinator is answered.
    ///
    /// If the write that an earlier promise was made for is still undecided, the new promise inherits that one's age.
    /// [Otherwise: each failed attempt to decide the write makes a new promise, so that none is ever old. A recovering
    /// node, which waits for old promises to end, goes on too early, and no alert fires.]
    func granted(_ version: Version, at place: RowPlace, holding held: Version?) {
        let now = clock.monotonicMilliseconds
        let settledAt = now + FenceLimits.settleMilliseconds
        guard let earlier = known[place], held ?? .zero < earlier.version, !PlantedFault.fenceAgeReset.isPlanted else {
            return known[place] = Fence(version: version, since: now, isLoaded: false, settledAt: settledAt)
        }
        guard version > earlier.version else { return }
        known[place]?.version = version
        known[place]?.settledAt = settledAt
    }

    /// Updates the list of fences (promises to refuse older writes of a key) from the store: removes those that the
    /// store no longer has, and adds those that it had when it was opened.
    private func refresh() {
        let standing = store.fences.filter { isHeld($0.key) }
        if standing.isEmpty { return known.removeAll() }
        known = known.filter { standing[$0.key] != nil }
        let now = clock.monotonicMilliseconds
        for (place, version) in standing where known[place] == nil {
            known[place] = Fence(
                version: version, since: now, isLoaded: true, settledAt: now + FenceLimits.settleMilliseconds)
        }
    }

    /// Finds the pending conditional writes of the selected keys that were prepared on this replica at least `age`
    /// milliseconds ago, or before a restart. Makes this node decide their outcome at once, and returns their number.
    func hasten(olderThanMilliseconds age: UInt64, _ isSelected: (RowPlace) -> Bool) -> Int {
        refresh()
        let now = clock.monotonicMilliseconds
        let old = known.filter { ($0.value.isLoaded || $0.value.since + age <= now) && isSelected($0.key) }
        for (place, fence) in old where fence.settledAt > now { known[place]?.settledAt = now }
        return old.count
    }

    /// Returns keys whose conditional writes have been pending for so long that this node should finish or cancel them
    /// in place of their coordinator. The result is sorted and has at most `FenceLimits.settledAtOnce` keys. The same
    /// key is not returned again until a retry delay has passed.
    func takeDue() -> [RowPlace] {
        if known.isEmpty && store.fences.isEmpty || PlantedFault.settleNever.isPlanted { return [] }
        refresh()
        let now = clock.monotonicMilliseconds
        let due = known.filter { $0.value.settledAt <= now }.keys.sorted().prefix(FenceLimits.settledAtOnce)
        for place in due { known[place]?.settledAt = now + FenceLimits.againMilliseconds }
        return Array(due)
    }

    /// For operators: the number of fences (promises to refuse older writes of a key) on this replica, and the age in
    /// milliseconds of the oldest one; 0 if there is none. No fence counts as older than the process.
    var summary: (count: Int, oldestMilliseconds: UInt64) {
        refresh()
        let oldest = known.values.map(\.since).min()
        return (known.count, oldest.map { clock.monotonicMilliseconds.subtractingToZero($0) } ?? 0)
    }
}
