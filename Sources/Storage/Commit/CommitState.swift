internal import Cluster

/// The contents of the database that the commit thread keeps in memory to decide which commands it accepts. Belongs to
/// that thread; only `leaves`, the counts and digests of the Merkle tree leaves, is shared.
///
/// Invariant: between batches it equals what is on the disk. It changes in `apply`, after a batch is durable, and in
/// `reload`, after the database was reopened.
final class CommitState {
    private(set) var catalog: Catalog
    private(set) var liveTables: Set<TableID>
    private(set) var highestClock: HybridTimestamp
    /// For each partition, the committed timestamps up to which tombstones are removed or about to be removed. They
    /// decide which late writes are rejected, because such a write could bring a deleted item back.
    private(set) var purgeMarks: [PurgeMark]
    /// The committed counts and sizes of the hints for each member. They show whether a new hint fits into the disk
    /// space that hints may take.
    private(set) var hintTotals: [MemberIndex: HintTotals]
    /// The fence of each key that has one: the version below which writes of the key are refused. Most of the time, no
    /// key has a fence.
    private(set) var fences: [RowPlace: Version]
    /// The highest timestamp of all fences that this store has ever granted. A fence is a promise to a conditional
    /// write to refuse older writes of its key. A write that arrives after a newer one of its key is normally
    /// acknowledged, but not below this timestamp: a conditional write has perhaps checked its condition without it.
    private(set) var fencedClock: HybridTimestamp
    let leaves: SharedLeaves

    /// Creates the commit thread's state in memory from `loaded`, the contents of the database. Requires: `leaves`
    /// holds the counts and digests of all Merkle tree leaves in `loaded`.
    init(_ loaded: LoadedState, leaves: SharedLeaves, partitions: Int) {
        catalog = Catalog(loaded.tables)
        liveTables = catalog.liveIDs
        highestClock = loaded.highestClock
        purgeMarks = loaded.meta.purgeMarks(partitions: partitions)
        hintTotals = loaded.meta.hintTotals
        fences = loaded.meta.fences
        fencedClock = loaded.fencedClock
        self.leaves = leaves
    }

    /// Applies the changes of one batch to the state in memory. Called when the batch is durable.
    func apply(_ changes: StagedChanges) {
        for (name, table) in changes.tables {
            if let before = catalog.live(name) { liveTables.remove(before.id) }
            catalog.merge(table)
            if let after = catalog.live(name) { liveTables.insert(after.id) }
        }
        if !changes.forgottenTables.isEmpty { catalog.forget(changes.forgottenTables) }
        if let droppedTable = changes.droppedTable { leaves.drop(droppedTable) }
        highestClock = max(highestClock, changes.highestClock)
        fencedClock = max(fencedClock, changes.fencedClock)
        for (partition, mark) in changes.meta.purgeMarks { purgeMarks[partition] = mark }
        if !changes.meta.hintTotals.isEmpty { hintTotals.merge(changes.meta.hintTotals) { $1 } }
        for (place, version) in changes.meta.fences { fences[place] = version == .zero ? nil : version }
        if !changes.leaves.isEmpty { leaves.apply(changes.leaves) }
    }

    /// Replaces the whole state in memory by the contents of a reopened database.
    func reload(_ loaded: LoadedState) {
        catalog = Catalog(loaded.tables)
        liveTables = catalog.liveIDs
        highestClock = max(highestClock, loaded.highestClock)
        purgeMarks = loaded.meta.purgeMarks(partitions: purgeMarks.count)
        hintTotals = loaded.meta.hintTotals
        fences = loaded.meta.fences
        fencedClock = max(fencedClock, loaded.fencedClock)
        leaves.replaceAll(by: loaded.leaves)
    }
}
