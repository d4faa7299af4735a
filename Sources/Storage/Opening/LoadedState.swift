internal import Cluster

/// The part of the database that the store keeps in memory, as read when the database was opened.
struct LoadedState: Sendable {
    /// The states of all tables in the catalog, deleted tables included.
    let tables: [TableState]
    let meta: MetaSnapshot
    /// The highest clock in the store: at least the clock of every committed version, and every clock up to which the
    /// store rejects late writes because tombstones are purged. The versions that this node makes later must be above
    /// it.
    let highestClock: HybridTimestamp
    /// The highest clock of all fences that this store has ever granted: promises to a conditional write to refuse
    /// older writes of its key. A write that arrives after a newer one of its key is usually acknowledged as
    /// overwritten. Below this clock it is not, because a conditional write was perhaps computed without it.
    let fencedClock: HybridTimestamp
    let journal: LeafJournal
    let leaves: LeafTable

    /// Reads from the database what the store keeps in memory. Also removes rows of deleted tables that an interrupted
    /// deletion left behind.
    init(reading database: Database, directory: String, partitions: Int) throws(StoreOpenError) {
        let reader = MetaReader(database: database, directory: directory)
        tables = try reader.tables()
        let live = Catalog(tables).liveIDs
        do throws(RocksFailure) {
            try DroppedTableCleanup.removeRows(database, live: live)
        } catch {
            throw StoreOpenError(error, directory: directory)
        }
        meta = try reader.snapshot(partitions: partitions)
        fencedClock = try reader.fencedClock()
        let promised = meta.purgeMarks.values.map(\.promised).max()
        let committed = try reader.highestClock()
        highestClock = promised.map { max($0, committed) } ?? committed
        var leaves = try reader.leaves(partitions: partitions)
        journal = try reader.replayJournal(onto: &leaves, live: live)
        self.leaves = leaves
    }
}
