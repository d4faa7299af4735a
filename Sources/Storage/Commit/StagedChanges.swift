internal import Cluster

/// The changes that the commands of a running batch make to the state in memory. They become visible when the batch is
/// durable, and are dropped when its write fails.
struct StagedChanges {
    /// The version, flags and sizes of entries that this commit batch writes and that the cache of versions did not
    /// keep. Later commands of the same batch look them up here. Most batches have no such entries.
    private var headers: [ItemAddress: EntryHeader] = [:]
    private(set) var leaves: [LeafAddress: EntrySums] = [:]
    private(set) var highestClock = HybridTimestamp(rawValue: 0)
    /// The highest clock of the fences that the commit batch grants. A fence is a replica's promise to refuse writes of
    /// one key below a version; a conditional write asks for it first.
    private(set) var fencedClock = HybridTimestamp(rawValue: 0)
    /// The hints that the commit batch stores or removes. A removed hint has the value nil.
    private var hints: [HintAddress: Hint?] = [:]
    /// The rows of the `meta` family that the commit batch changes, with their new contents.
    private(set) var meta = MetaSnapshot()
    /// The new states of tables that the commit batch stores in the catalog.
    private(set) var tables: [TableName: TableState] = [:]
    /// The deleted tables whose names the commit batch removes from the catalog.
    private(set) var forgottenTables: [TableState] = []
    /// The deleted or replaced table whose rows the commit batch removes; nil if it removes none.
    private(set) var droppedTable: TableID?

    mutating func removeAll() {
        if !headers.isEmpty { headers.removeAll(keepingCapacity: true) }
        leaves.removeAll(keepingCapacity: true)
        highestClock = HybridTimestamp(rawValue: 0)
        fencedClock = HybridTimestamp(rawValue: 0)
        if !hints.isEmpty { hints.removeAll(keepingCapacity: true) }
        meta = MetaSnapshot()
        if !tables.isEmpty { tables = [:] }
        if !forgottenTables.isEmpty { forgottenTables = [] }
        droppedTable = nil
    }
}

// Items.
extension StagedChanges {
    /// Returns the version, flags and sizes of an entry that this commit batch writes, if the cache of versions did not
    /// keep them; nil for all other entries.
    func header(of address: ItemAddress) -> EntryHeader? { headers.isEmpty ? nil : headers[address] }

    /// Remembers the version, flags and sizes of an entry that this commit batch writes, because the cache of versions
    /// did not keep them and later commands of the batch need them.
    mutating func keep(_ header: EntryHeader, of address: ItemAddress) { headers[address] = header }

    /// Adds a written entry to the changes of the commit batch. It replaces `held`, the stored entry of the same key,
    /// if there is one. `stored` returns the committed counts and digest of a leaf; it is called when the batch has not
    /// changed the leaf yet.
    mutating func replace(
        _ held: EntryHeader?, by header: EntryHeader, at address: ItemAddress, leaf: LeafAddress,
        stored: (LeafAddress) -> EntrySums
    ) {
        raiseClock(to: header.version.clock)
        var sums = leaves[leaf] ?? stored(leaf)
        if let held { sums.remove(held.sums(address)) }
        sums.add(header.sums(address))
        leaves[leaf] = sums
    }

    /// Adds the removal of a purged entry to the changes of the commit batch. Requires: the batch has no other change
    /// of the entry.
    mutating func remove(
        _ held: EntryHeader, at address: ItemAddress, leaf: LeafAddress, stored: (LeafAddress) -> EntrySums
    ) {
        var sums = leaves[leaf] ?? stored(leaf)
        sums.remove(held.sums(address))
        leaves[leaf] = sums
    }

    /// Records among the changes of the commit batch that a damaged row was restored: the restored entry (nil if the
    /// other replicas hold none), and the new counts and digest of its leaf.
    mutating func restore(_ header: EntryHeader?, sums: EntrySums, of leaf: LeafAddress) {
        if let header { raiseClock(to: header.version.clock) }
        leaves[leaf] = sums
    }

    private mutating func raiseClock(to clock: HybridTimestamp) { highestClock = max(highestClock, clock) }
}

// Hints.
extension StagedChanges {
    /// How this commit batch changes a hint: the hint that it stores, `.some(nil)` if it removes the hint, or nil if it
    /// does not change it.
    func hint(at address: HintAddress) -> Hint?? { hints[address] }

    /// Records among the changes of the commit batch that a hint is stored. `stored` has the counts and bytes of the
    /// hints for the same member before this batch.
    mutating func store(_ hint: Hint, replacing held: Hint?, at address: HintAddress, stored: HintTotals) {
        hints[address] = .some(hint)
        meta.hintTotals[hint.target, default: stored].store(hint, replacing: held)
    }

    /// Records among the changes of the commit batch that a hint is removed. `stored` has the counts and bytes of the
    /// hints for the same member before this batch.
    mutating func remove(
        _ held: Hint, at address: HintAddress, fate: HintSettlement.Fate, stored: HintTotals
    ) {
        hints.updateValue(nil, forKey: address)
        meta.hintTotals[held.target, default: stored].remove(held, fate)
    }
}

// Rows of `meta`.
extension StagedChanges {
    /// Records the new state of a table among the changes of the commit batch. Requires: the batch removes the rows of
    /// no other table.
    mutating func setTable(_ state: TableState, dropping dropped: TableID?) {
        tables[state.name] = state
        droppedTable = dropped
    }

    mutating func forget(_ deletions: [TableState]) { forgottenTables = deletions }
    /// Records in the commit batch a key's new fence, the version below which its writes are refused; zero removes it.
    /// The store's highest clock rises with it, so that this node makes no versions that its own fence refuses.
    mutating func setFence(_ version: Version, at place: RowPlace) {
        meta.fences[place] = version
        fencedClock = max(fencedClock, version.clock)
        raiseClock(to: version.clock)
    }

    mutating func setClusterRow(_ row: ClusterRow, _ bytes: [UInt8]) { meta.cluster[row] = bytes }

    mutating func setStoreID(_ id: StoreID) { meta.storeID = id }

    /// Records up to which clock a partition rejects late writes, and up to which its tombstones are purged. The
    /// store's highest clock rises to the former, so that this node makes no versions that its own replica rejects.
    mutating func setPurgeMark(_ mark: PurgeMark, of partition: PartitionID) {
        meta.purgeMarks[partition] = mark
        raiseClock(to: mark.promised)
    }
}
