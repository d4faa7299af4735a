/// The fences on this replica with their ages: its promises to refuse writes of a key that are older than a pending
/// conditional write. A fence normally disappears within milliseconds, when the conditional write arrives that it was
/// made for. It stays if the coordinator of that write has crashed or could not go on; then nobody knows whether the
/// write will still take effect, and this node settles the key: it writes the newest item again under a new version.
///
/// [Otherwise: the coordinator of a put-if-absent dies, and its write is on one disk. It appears a year later, when
/// another write of the key reads that disk.] Bound to the loop.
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
    /// Whether this node still holds a replica of the key. If a change of the members has moved the key to other nodes,
    /// this node need not decide the outcome of an unfinished conditional write of the key.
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
    /// store no longer has, and adds those that it had when it was opened, whose age is unknown.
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

    /// Returns how many fences (promises to refuse writes older than a pending conditional write) of the selected keys
    /// were granted at least `age` milliseconds ago or in an earlier run, and makes this node decide the outcome of
    /// these conditional writes at once.
    func hasten(olderThanMilliseconds age: UInt64, _ isSelected: (RowPlace) -> Bool) -> Int {
        refresh()
        let now = clock.monotonicMilliseconds
        let old = known.filter { ($0.value.isLoaded || $0.value.since + age <= now) && isSelected($0.key) }
        for (place, fence) in old where fence.settledAt > now { known[place]?.settledAt = now }
        return old.count
    }

    /// Returns the keys with an unfinished conditional write whose outcome this node should decide now, a limited
    /// number in ascending order, and postpones the next attempt for each.
    func takeDue() -> [RowPlace] {
        if known.isEmpty && store.fences.isEmpty || PlantedFault.settleNever.isPlanted { return [] }
        refresh()
        let now = clock.monotonicMilliseconds
        let due = known.filter { $0.value.settledAt <= now }.keys.sorted().prefix(FenceLimits.settledAtOnce)
        for place in due { known[place]?.settledAt = now + FenceLimits.againMilliseconds }
        return Array(due)
    }

    /// For operators: the number of fences (promises to refuse older writes of a key) on this replica, and the age in
    /// milliseconds of the oldest one that was granted since this process started; 0 if there is none. The age of a
    /// fence from an earlier run is unknown.
    var summary: (count: Int, oldestMilliseconds: UInt64) {
        refresh()
        let oldest = known.values.map(\.since).min()
        return (known.count, oldest.map { clock.monotonicMilliseconds.subtractingToZero($0) } ?? 0)
    }
}
