internal import Cluster

/// The result of one commit batch, which the commit thread sends to the event loop. The commit thread also sends such a
/// message, without a batch, when the store's state has changed or the database was reopened.
struct CommitOutcome: Sendable {
    /// One result for each command of the commit batch, in the order of submission.
    var results: [WriteResult] = []
    /// The sizes and times of the commit batch. Nil when there was no batch, and when all its commands were refused
    /// because the store accepts no writes, for example on a full disk.
    var report: CommitReport?
    /// Whether the store accepts writes, or why it refuses them. Set only when that has changed.
    var state: StoreState?
    /// RocksDB's sequence number after the commit batch. The node reports it to other members, which recognise a
    /// rolled-back disk by a lower number later. Nil when the batch does not raise the reported number.
    var durableSequence: UInt64?
    /// The contents of the database if the commit thread has just reopened it, otherwise nil. They replace all tables
    /// and `meta` rows that the commit thread has reported before.
    var reopened: Reopened?
    /// The names of RocksDB's log files that somebody else has removed or cut while the node ran. No rows are lost:
    /// they were still in memory and have been written to table files.
    var restoredLogs: [String] = []
    /// The rows of the store's metadata (the column family `meta`) that the commit batch changed, with their new
    /// contents. The event loop updates its own copy of the rows with them.
    var changes = MetaSnapshot()

    /// The contents of the database after the commit thread has closed it and opened it again. They perhaps include a
    /// write that was reported as failed, because its rows can have reached RocksDB's log.
    struct Reopened: Sendable {
        let tables: [TableState]
        let meta: MetaSnapshot
    }
}
