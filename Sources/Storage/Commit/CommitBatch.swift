internal import Cluster

/// The batch that the commit thread is working on: the rows to write, the changes to the state in memory, and one
/// result for each command. The same value is used for one batch after another, so that its buffers keep their
/// capacity.
///
/// Each command is accepted or refused by what is on the disk and by the earlier commands of the same batch.
/// Invariants: for each key only a greater version is written; an item's row, its index row and the digest of its
/// Merkle tree leaf are in one batch, and so are hints and their counters; nothing outside this value changes before
/// the rows are durable.
struct CommitBatch {
    let rows = WriteBatch()
    var staged = StagedChanges()
    var report = CommitReport()
    private(set) var results: [WriteResult] = []
    private var judged = 0
    /// The size of all commands of the commit batch in bytes, which is limited.
    private(set) var weightBytes = 0
    /// The size of the values and hints that the commit batch deletes. From it the store estimates how much disk space
    /// a compaction would free.
    var deletedBytes = 0

    /// A cache of the versions of recently written entries, including those in this commit batch. It is emptied when a
    /// batch fails, because it then has versions that were not written.
    var versions = VersionTable()
    /// The row key, in the column family `items`, of the entry that the current command reads or writes. All commands
    /// use the same buffer, which saves allocations.
    var itemKey: [UInt8] = []
    /// The row key, in the column family `index`, of the entry that the current command reads or writes. All commands
    /// use the same buffer, which saves allocations.
    var indexKey: [UInt8] = []
    /// The encoded value of the row, an item or a hint, that is being added to the commit batch. All commands use the
    /// same buffer, which saves allocations.
    var record: [UInt8] = []

    let options: StoreOptions
    let uptime: CumulativeUptime
    let damage: DamageRegister
    /// The rows known to be damaged when the batch began. Writes to them are refused until they are restored.
    private(set) var damagedRows: Set<RowPlace> = []

    init(options: StoreOptions, uptime: CumulativeUptime, damage: DamageRegister) {
        self.options = options
        self.uptime = uptime
        self.damage = damage
    }

    /// Begins a commit batch of at most `commands` commands. Requires: the previous batch has ended.
    mutating func begin(nowNanoseconds: UInt64, commands: Int) {
        precondition(rows.isEmpty && results.isEmpty, "a batch was begun before the last one had ended")
        report.startNanoseconds = nowNanoseconds
        damagedRows = damage.rows
        versions.beginBatch()
        results.reserveCapacity(min(commands, StorageLimits.operationsPerBatch))
    }

    /// Counts a command of size `bytes` towards the limits of the batch. Returns false when the batch has no room for
    /// the command; the first command always has room.
    mutating func reserve(_ bytes: Int) -> Bool {
        guard results.count < StorageLimits.operationsPerBatch else { return false }
        guard results.isEmpty || weightBytes + bytes <= StorageLimits.bytesPerBatch else { return false }
        weightBytes += bytes
        return true
    }

    mutating func refuse(_ refusal: WriteRefusal) { results.append(.refused(refusal)) }

    mutating func judge(_ command: CommitCommand.Shared, against state: CommitState, in database: Database) {
        judged += 1
        switch command {
        case .item(let write): results.append(judge(write, against: state, in: database))
        case .hint(let hint): results.append(judge(hint, against: state, in: database))
        case .settlements(let settlements): results.append(settle(settlements, against: state, in: database))
        case .fence(let version, let place):
            results.append(judge(fence: version, at: place, against: state, in: database))
        }
    }

    mutating func judge(_ command: CommitCommand.Exclusive, against state: CommitState, in database: Database) {
        judged += 1
        switch command {
        case .table(let table): results.append(stage(table, against: state, in: database))
        case .forget(let deletions): results.append(stage(forgetting: deletions, against: state, in: database))
        case .clusterRow(let row, let bytes): results.append(stage(row, bytes, in: database))
        case .storeID(let id): results.append(stage(id, in: database))
        case .promise(let clock, let partition):
            results.append(stage(promise: clock, of: partition, against: state, in: database))
        case .purge(let purge): results.append(stage(purge, against: state, in: database))
        case .restoration(let restoration): results.append(stage(restoration, against: state, in: database))
        }
    }

    /// Adds to the commit batch the rows that follow from all its commands together: the counts and digests of the
    /// changed Merkle tree leaves, the counters of hints, the store's uptime and the highest timestamp of any version.
    /// Called once, after the last command.
    mutating func stageTotals(against state: CommitState, journal: inout LeafJournal, in database: Database) {
        if !staged.leaves.isEmpty {
            journal.stage(staged.leaves, in: rows, of: database, stored: state.leaves.sums)
        }
        stageHintTotals(in: database)
        guard staged.highestClock > state.highestClock else { return }
        rows.put(database.handle(.meta), key: MetaRow.clock, value: MetaRow.number(staged.highestClock.rawValue))
    }

    /// Turns the results of the commit batch into failures, because RocksDB could not write its rows. Only refusals
    /// stay as they are. A write that was skipped because its key has a newer version (`superseded`) fails, too: that
    /// version perhaps belongs to the same batch, and so was not written.
    mutating func fail(_ failure: RocksFailure) {
        report.failed = true
        results = results.map { $0.isCertain ? $0 : .failed(failure.message) }
        staged.removeAll()
        versions.removeAll()
    }

    /// Empties the commit batch and returns no results for its commands, because they will be committed again.
    mutating func cancel() {
        rows.clear()
        versions.removeAll()
        _ = takeOutcome(nowNanoseconds: report.startNanoseconds)
    }

    /// Removes all rows and changes from the commit batch, because its only command is refused.
    mutating func discard() {
        rows.clear()
        staged.removeAll()
    }

    /// Returns the results of all commands of the batch, committed or failed, and empties it for the next commit.
    mutating func takeOutcome(nowNanoseconds: UInt64) -> CommitOutcome {
        var outcome = CommitOutcome()
        if judged > 0 {
            report.operations = results.count
            report.totalNanoseconds = nowNanoseconds - report.startNanoseconds
            outcome.report = report
        }
        outcome.changes = staged.meta
        swap(&outcome.results, &results)
        staged.removeAll()
        report = CommitReport()
        (judged, weightBytes, deletedBytes) = (0, 0, 0)
        return outcome
    }
}

extension WriteResult {
    /// Whether a command's result stays true if RocksDB then fails to write the rows of its batch. That holds for
    /// refusals only.
    fileprivate var isCertain: Bool {
        switch self {
        case .expired, .tableDeleted, .refused: true
        case .committed, .superseded, .overtaken, .fenced, .failed: false
        }
    }
}
