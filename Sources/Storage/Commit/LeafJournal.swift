internal import Cluster

/// Each leaf of a Merkle tree has a row on the disk with its counts and digest, the leaf record. This journal keeps
/// these values exact without writing one row for every leaf that a batch changes: a batch of 64 writes changes nearly
/// 64 leaves, and one row for each took a fifth of the commit. A batch writes one journal entry instead, with the new
/// counts and digests of all leaves that it changes.
///
/// When the journal reaches its size limit, a checkpoint begins: the records of all leaves that the journal names are
/// written a few at a time in the following batches, and then the entries older than the checkpoint are deleted.
///
/// An entry holds the new values of a leaf, not the differences from the old ones. After a crash, all entries are
/// applied to the records in order, so the last entry of each leaf decides, even if its record was already newer than
/// some of the entries.
struct LeafJournal: Sendable {
    /// A checkpoint writes the digests and counts of changed Merkle tree leaves to their own rows, so that the journal
    /// of these changes can be deleted. `pending` has the leaves that it still has to write. A leaf that changes after
    /// the checkpoint began belongs to the next one.
    private struct Checkpoint {
        var pending: [LeafAddress]
        /// The number of the first journal entry that was written after the checkpoint began. The checkpoint deletes
        /// the older entries when it ends, because their values are then in the rows of the Merkle tree leaves.
        let firstKept: UInt64
    }

    private var oldest: UInt64 = 0
    private var next: UInt64 = 0
    /// The size in bytes of the leaf journal's entries that were written since the last checkpoint began. When it
    /// reaches a limit, the next checkpoint begins.
    private var bytes = 0
    /// The Merkle tree leaves that have changed since the last checkpoint of the journal began. The next checkpoint
    /// writes the counts and digest of each to the leaf's own row.
    private var dirty: Set<LeafAddress> = []
    private var checkpoint: Checkpoint?
    private let limitBytes: Int

    init(limitBytes: Int = StorageLimits.leafJournalBytes) {
        self.limitBytes = limitBytes
    }

    /// Adds an entry that was found on the disk when the store was opened to the leaf journal in memory. Entries must
    /// be added in ascending order of their numbers.
    mutating func add(existing number: UInt64, bytes: Int, changed: [LeafAddress]) {
        if self.bytes == 0 { oldest = number }
        precondition(number >= next, "journal entries were added out of order")
        next = number + 1
        self.bytes += bytes
        dirty.formUnion(changed)
    }

    /// Adds to a commit batch a journal entry with the new counts and digests of the Merkle tree leaves that the batch
    /// changes. While a checkpoint runs, also writes the values of some journaled leaves to their own rows. `stored`
    /// returns the committed counts and digest of a leaf that the batch does not change.
    mutating func stage(
        _ changed: [LeafAddress: EntrySums], in batch: WriteBatch, of database: Database,
        stored: (LeafAddress) -> EntrySums
    ) {
        var entry: [UInt8] = []
        entry.reserveCapacity(changed.count * LeafChange.encodedBytes)
        for (address, sums) in changed {
            LeafChange(address: address, sums: sums).append(to: &entry)
            dirty.insert(address)
        }
        batch.put(database.handle(.meta), key: MetaRow.journalKey(next), value: entry)
        next += 1
        bytes += entry.count
        if bytes >= limitBytes, checkpoint == nil { beginCheckpoint() }
        // A checkpoint writes each Merkle tree leaf that the journal names to the leaf's own row. Each batch does that
        // for at least twice as many leaves as it adds to the journal. So the checkpoint outpaces new changes, and the
        // journal stays bounded.
        let count = max(StorageLimits.leafRecordsPerBatch, 2 * changed.count)
        advanceCheckpoint(by: count, in: batch, of: database) { changed[$0] ?? stored($0) }
    }

    /// Forgets the changes of a deleted table's Merkle tree leaves, so that no checkpoint of the journal writes their
    /// rows again.
    mutating func drop(_ table: TableID) {
        dirty = dirty.filter { $0.table != table }
        checkpoint?.pending.removeAll { $0.table == table }
    }

    private mutating func beginCheckpoint() {
        checkpoint = Checkpoint(pending: Array(dirty), firstKept: next)
        dirty.removeAll(keepingCapacity: true)
        bytes = 0
    }

    private mutating func advanceCheckpoint(
        by count: Int, in batch: WriteBatch, of database: Database, sums: (LeafAddress) -> EntrySums
    ) {
        guard var running = checkpoint else { return }
        // Swift copies an array that is changed while two variables refer to it. The property `checkpoint` is therefore
        // set to nil while leaves are removed from the array `pending`: only the variable `running` refers to the array
        // then, and nothing is copied.
        checkpoint = nil
        for address in running.pending.suffix(count) {
            var record: [UInt8] = []
            sums(address).append(to: &record)
            batch.put(database.handle(.leaves), key: RowKey.leaf(address), value: record)
        }
        running.pending.removeLast(min(count, running.pending.count))
        guard running.pending.isEmpty else { return checkpoint = running }
        batch.deleteRange(
            database.handle(.meta), start: MetaRow.journalKey(oldest), end: MetaRow.journalKey(running.firstKept))
        oldest = running.firstKept
    }
}
