internal import Base
internal import Cluster

/// The commit thread: the only thread that writes to the database. It takes all queued writes, decides which ones to
/// accept, stores these as one RocksDB batch with one sync (group commit), updates the state in memory, and sends the
/// results to the event loop.
///
/// Invariants: nothing is readable before it is durable; between batches, the state in memory matches the disk; after a
/// RocksDB write has failed, no other is tried until the database has been reopened.
final class Committer {
    struct Dependencies: Sendable {
        let engine: Engine
        let commands: Mailbox<CommitCommand>
        let outcomes: CommitOutcomeMailbox
        let leaves: SharedLeaves
        let gauges: SharedGauges
        let uptime: CumulativeUptime
        let options: StoreOptions
    }

    private let engine: Engine
    private let commands: Mailbox<CommitCommand>
    private let outcomes: CommitOutcomeMailbox
    private let gauges: SharedGauges
    private let options: StoreOptions

    private let state: CommitState
    private var batch: CommitBatch
    /// The in-memory state of the journal that logs changes of Merkle tree leaves on the disk. This state is updated
    /// before a batch is written, so it must be reloaded from the disk if the write fails.
    private var journal: LeafJournal
    private var health: WriteHealth
    /// The time of the oldest write since the last periodic sync of RocksDB's log; nil when no write needs that sync.
    private var unsyncedSinceNanoseconds: UInt64?
    private var tickedAtNanoseconds: UInt64 = 0
    private var reopens: UInt64 = 0
    private var logs = LogWatch()
    /// How many errors of RocksDB's flushes and compactions are known not to prevent writes. When RocksDB counts more
    /// errors, the commit thread tests again whether it can write.
    private var harmlessErrors: UInt64 = 0
    private var compactions = CompactionSchedule()
    private var damagedFamilies = DamagedFamilies()
    /// The column families that RocksDB does not compact, because they were damaged when it was last reopened.
    private var uncompactedFamilies: Set<Family> = []
    /// The copy that is being made of a damaged column family and will replace it; nil while none is being made.
    private var copy: FamilyCopy?
    /// How many of the damaged blocks that reads have found were looked at by the commit thread.
    private var examinedDamage: UInt64 = 0
    /// Whether the last attempt to reopen the database has failed because its files are damaged.
    private var cannotReopen = false

    init(_ dependencies: Dependencies, loaded: LoadedState) {
        engine = dependencies.engine
        commands = dependencies.commands
        outcomes = dependencies.outcomes
        gauges = dependencies.gauges
        options = dependencies.options
        state = CommitState(loaded, leaves: dependencies.leaves, partitions: options.partitions)
        batch = CommitBatch(options: options, uptime: dependencies.uptime, damage: dependencies.engine.damage)
        journal = loaded.journal
        health = WriteHealth(
            directory: engine.directory,
            disk: DiskSpaceMonitor(directory: engine.directory, reserveBytes: options.diskReserveBytes))
    }

    /// Checks the free disk space for the first time, before the commit thread begins to run. Returns whether the store
    /// accepts writes, or why it refuses them.
    func checkDisk() -> StoreState {
        health.checkDisk(nowNanoseconds: monotonicNanoseconds()) { true }
        health.resumeCompactions(of: Self.require(engine.commitThreadDatabase))
        publishGauges()
        return health.takeStateChange() ?? .writable
    }

    /// The main loop of the thread that commits queued writes to RocksDB. Returns once the queue is closed and empty.
    func run() {
        stopTimingRocksCallsOfThisThread()
        tickIfDue()
        var waiting: [CommitCommand] = []
        while true {
            switch commands.takeAll(into: &waiting, waitingAtMostMilliseconds: maximumSleepMilliseconds) {
            case .elements: commit(waiting)
            case .timedOut: break
            case .closed: return saveUptime()
            }
            syncLogIfDue()
            tickIfDue()
            copyDamagedFamily()
        }
    }

    /// The longest time that the commit thread sleeps while waiting for writes, so that its periodic checks and syncs
    /// of RocksDB's log run on time. It is 0 while the thread rebuilds a damaged column family between batches.
    private var maximumSleepMilliseconds: Int {
        if copy != nil { return 0 }
        guard unsyncedSinceNanoseconds != nil, case .interval(let milliseconds) = options.sync else {
            return StorageLimits.tickMilliseconds
        }
        return min(milliseconds, StorageLimits.tickMilliseconds)
    }
}

// Batches.
extension Committer {
    /// Commits the queued storage writes in `commands` to RocksDB, in the order in which they were submitted, in
    /// batches of bounded size.
    private func commit(_ commands: [CommitCommand]) {
        var next = 0
        while next < commands.count {
            switch commands[next] {
            case .shared:
                next += commitTogether(commands[next...])
            case .exclusive(.table):
                next += commitTables(commands[next...])
            case .exclusive(let command):
                next += commitAlone(command)
            }
            tickIfDue()
        }
    }

    /// Commits writes from the front of the queue in one RocksDB batch. Stops when the batch is full or the next write
    /// needs a batch of its own. Returns the number of writes whose results were reported.
    private func commitTogether(_ commands: ArraySlice<CommitCommand>) -> Int {
        beginBatch(commands)
        let database = engine.commitThreadDatabase
        for command in commands {
            guard case .shared(let command) = command, batch.reserve(command.weightBytes) else { break }
            if let refusal = health.refusal(reserveQuarters: command.reserveQuarters, bytes: batch.weightBytes) {
                guard fits(refusal) else { break }
                batch.refuse(refusal)
            } else {
                batch.judge(command, against: state, in: Self.require(database))
            }
        }
        return finishBatch(database, synced: options.sync == .always, raisesDurableSequence: true)
    }

    /// Commits the table catalog changes at the start of `commands` in one RocksDB write batch, as many as fit. Returns
    /// the number of changes that were committed or refused. Batching avoids a disk sync for each table when a node
    /// that lost its disk stores the whole catalog again.
    private func commitTables(_ commands: ArraySlice<CommitCommand>) -> Int {
        beginBatch(commands)
        let database = engine.commitThreadDatabase
        for command in commands {
            guard case .exclusive(.table(let table)) = command,
                batch.results.isEmpty || batch.mayStage(table, against: state), batch.reserve(command.weightBytes)
            else { break }
            if let refusal = health.refusal(reserveQuarters: command.reserveQuarters, bytes: batch.weightBytes) {
                batch.refuse(refusal)
            } else {
                batch.judge(.table(table), against: state, in: Self.require(database))
            }
        }
        return finishBatch(database, synced: true, raisesDurableSequence: true)
    }

    /// Whether a queued write that the store has refused must fail now instead of being retried. False if disk space is
    /// lacking and the current RocksDB write batch already holds other writes: the refused write may fit alone, so it
    /// is retried in the next batch.
    private func fits(_ refusal: WriteRefusal) -> Bool {
        guard refusal == .diskFull, !health.isShortOfSpace else { return true }
        guard batch.results.isEmpty else { return false }
        health.markFull()
        return true
    }

    /// Commits a queued storage write that needs a batch of its own. Returns the number of finished writes: 1 if it
    /// succeeded or failed for good, and 0 if it must be retried because the database had to be reopened.
    private func commitAlone(_ command: CommitCommand.Exclusive) -> Int {
        beginBatch([.exclusive(command)])
        let database = engine.commitThreadDatabase
        if let refusal = health.refusal(reserveQuarters: command.reserveQuarters, bytes: command.weightBytes) {
            batch.refuse(refusal)
        } else {
            batch.judge(command, against: state, in: Self.require(database))
        }
        return finishBatch(database, synced: true, raisesDurableSequence: command.raisesDurableSequence)
    }

    /// Returns the open database, or ends the process if it is nil. It is nil only after a failed attempt to reopen it,
    /// and callers must then refuse all storage writes without calling this method.
    private static func require(_ database: Database?) -> Database {
        guard let database else { preconditionFailure("a command was judged without a database") }
        return database
    }

    /// Begins a RocksDB write batch for the queued writes in `commands`. Some disk space is reserved for writes that
    /// must work on a full disk, such as deletes. If the disk is full and the batch has such a write, that space is
    /// released first.
    private func beginBatch(_ commands: ArraySlice<CommitCommand>) {
        let now = monotonicNanoseconds()
        health.checkDisk(nowNanoseconds: now) { engine.isInPlace }
        // After a failed flush or compaction, RocksDB may refuse writes. So the store's periodic health check runs
        // early, before the next write to RocksDB, and reopens the database if necessary.
        if health.fault == nil, let database = engine.commitThreadDatabase, database.backgroundErrors > harmlessErrors {
            tick(nowNanoseconds: now)
        }
        if health.isShortOfSpace, commands.contains(where: { $0.reserveQuarters < CommitCommand.allQuarters }) {
            makeRoom(nowNanoseconds: now)
        }
        batch.begin(nowNanoseconds: now, commands: commands.count)
    }

    /// Makes room on a full disk, because even a deletion needs space to be written. Reopens RocksDB if it refuses
    /// writes, and deletes the placeholder files that reserve space for this case. If that is not enough, waits a
    /// limited time for compactions to free more space.
    private func makeRoom(nowNanoseconds: UInt64) {
        if health.fault != nil || harmlessErrors > 0 { tick(nowNanoseconds: nowNanoseconds) }
        health.releaseReserve()
        let end = nowNanoseconds + StorageLimits.roomWaitMilliseconds * 1_000_000
        while !health.disk.hasRoom(leavingQuarters: 1), monotonicNanoseconds() < end {
            compactions.hurry()
            compact(nowNanoseconds: monotonicNanoseconds())
            guard mayGainRoom else { return }
            sleepThread(nanoseconds: 1_000_000)
            health.releaseReserve()
        }
    }

    /// Whether a compaction is running, which will perhaps free space on the full disk, so that waiting for it makes
    /// sense. A database that could not be reopened for writing reports compactions as pending, but begins none.
    private var mayGainRoom: Bool {
        guard health.fault == nil, let database = engine.commitThreadDatabase, database.backgroundErrors == 0 else {
            return false
        }
        return compactions.isUnderWay || database.isCompacting
    }

    /// Commits the current batch of writes to RocksDB and reports the result of each. Returns the number of results.
    ///
    /// If RocksDB refuses the batch because a compaction has just found a corrupt SST file, and the database can be
    /// reopened at once, this method reports nothing and returns 0. The caller then retries the same writes. They are
    /// checked again against the reopened database, so no write takes effect twice.
    private func finishBatch(_ database: Database?, synced: Bool, raisesDurableSequence: Bool) -> Int {
        let count = batch.results.count
        if let database, !batch.rows.isEmpty, let failure = writeBatch(to: database, synced: synced) {
            if failure.isCorruption { tick(nowNanoseconds: monotonicNanoseconds()) }
            if health.fault == nil {
                batch.cancel()
                return 0
            }
            batch.fail(failure)
        }
        var outcome = batch.takeOutcome(nowNanoseconds: monotonicNanoseconds())
        // A failed write can cause RocksDB to be closed and reopened, so the parameter `database` may be a closed
        // handle by now. RocksDB's latest sequence number is therefore read through the current handle.
        if raisesDurableSequence, outcome.report != nil {
            outcome.durableSequence = engine.commitThreadDatabase?.sequence
        }
        outcome.state = health.takeStateChange()
        if outcome.state != nil { publishGauges() }
        outcomes.post(outcome)
        return count
    }

    /// Writes the current batch of changes to RocksDB and, on success, updates the store's in-memory state to match.
    /// Returns RocksDB's error, or nil on success.
    private func writeBatch(to database: Database, synced: Bool) -> RocksFailure? {
        batch.stageTotals(against: state, journal: &journal, in: database)
        let droppedTable = batch.staged.droppedTable
        // The table is marked as being dropped before its rows are removed, so that a reader that misses a row can tell
        // a deleted table from a missing item.
        if let droppedTable { engine.beginDropping(droppedTable) }
        if let failure = write(to: database, synced: synced) {
            if let droppedTable { engine.cancelDropping(droppedTable) }
            return failure
        }
        state.apply(batch.staged)
        compactions.countDeleted(bytes: batch.deletedBytes)
        if let record = batch.staged.meta.cluster[.record] {
            engine.durability.set(hasReplicas: ClusterRecord.hasReplicas(stored: record))
        }
        if let droppedTable { removeFiles(of: droppedTable, in: database) }
        return nil
    }

    private func removeFiles(of table: TableID, in database: Database) {
        journal.drop(table)
        batch.ceilings.remove(table)
        compactions.countUnknown()
        do throws(RocksFailure) {
            try DroppedTableCleanup.unlinkFiles(table, database)
        } catch {
            health.fail(error)
        }
    }

    /// Writes the rows of the commit batch to RocksDB and removes them from the batch. Returns the failure, if there
    /// was one.
    private func write(to database: Database, synced: Bool) -> RocksFailure? {
        defer { batch.rows.clear() }
        let started = monotonicNanoseconds()
        do throws(RocksFailure) {
            try database.write(batch.rows, synced: synced)
        } catch {
            health.fail(error)
            noteDamage(error, in: database)
            return error
        }
        batch.report.syncStartNanoseconds = started
        batch.report.syncNanoseconds = monotonicNanoseconds() - started
        health.countWritten(bytes: batch.report.bytes)
        engine.durability.committed(database.sequence, synced: synced)
        if !synced { unsyncedSinceNanoseconds = unsyncedSinceNanoseconds ?? started }
        return nil
    }
}

// These methods sync RocksDB's log periodically, for writes that were committed without a sync. When the store closes,
// they also save its total uptime, by which the age of hints is measured.
extension Committer {
    private func syncLogIfDue() {
        guard let since = unsyncedSinceNanoseconds, case .interval(let milliseconds) = options.sync,
            monotonicNanoseconds() - since >= UInt64(milliseconds) * 1_000_000
        else { return }
        syncLog()
    }

    private func syncLog() {
        guard unsyncedSinceNanoseconds.take() != nil, health.fault == nil, let database = engine.commitThreadDatabase
        else { return }
        do throws(RocksFailure) {
            try database.syncLog()
            engine.durability.committed(database.sequence, synced: true)
        } catch {
            health.fail(error)
        }
    }

    /// Saves the store's total uptime across restarts when the store closes. The age of hints is measured by this
    /// uptime and by the wall clock. If the write fails, the uptime since the last save is lost, but hints still age by
    /// the wall clock.
    private func saveUptime() {
        guard health.state == .writable, let database = engine.commitThreadDatabase else {
            return syncLog()
        }
        batch.rows.put(
            database.handle(.meta), key: MetaRow.uptime, value: MetaRow.number(batch.uptime.milliseconds))
        if write(to: database, synced: true) == nil { unsyncedSinceNanoseconds = nil }
    }
}

// The tick, the commit thread's periodic work: twice a second it checks the data directory, its free space, the log
// files and RocksDB's background errors, reopens a failed database, and compacts it on a full disk. It also runs while
// nobody writes, because even then the disk can fill up or become free again, and a flush can fail.
extension Committer {
    private func tickIfDue() {
        let now = monotonicNanoseconds()
        guard now - tickedAtNanoseconds >= UInt64(StorageLimits.tickMilliseconds) * 1_000_000 else { return }
        tick(nowNanoseconds: now)
    }

    private func tick(nowNanoseconds now: UInt64) {
        tickedAtNanoseconds = now
        health.checkDisk(nowNanoseconds: now) { engine.isInPlace }
        var outcome = CommitOutcome()
        if health.fault == nil, let database = engine.commitThreadDatabase {
            examineDamage(in: database)
            checkBackgroundErrors(of: database)
            outcome.restoredLogs = restoreLogs(of: database)
        }
        // Deleted bytes are counted to trigger a compaction on a full disk. The count is reset only when the disk has
        // plenty of room. [Otherwise: the count is reset when the disk barely has room. The disk fills up again, and
        // with a count of 0 no compaction frees the space of the deleted rows.]
        if !health.isShortOfSpace, health.disk.hasRoom(leavingQuarters: 2 * CommitCommand.allQuarters) {
            compactions.reset()
            engine.commitThreadDatabase?.paceCompactions(nowNanoseconds: now)
        }
        // After a compaction has found no space, RocksDB compacts nothing more until the database is reopened.
        if harmlessErrors > 0 { compactions.countUnknown() }
        verifyDamage(nowNanoseconds: now)
        if health.fault != nil || harmlessErrors > 0 || !uncompactedFamilies.allSatisfy(damagedFamilies.all.contains) {
            outcome.reopened = reopenIfPossible(nowNanoseconds: now)
        }
        if harmlessErrors == 0 { compact(nowNanoseconds: now) }
        // The store reserves disk space with placeholder files, which it deletes when the disk is full. It does not
        // create them again while a compaction runs on a full disk, because the compaction needs that space. That holds
        // also for one that RocksDB began by itself. [Otherwise: a compaction fails for lack of space, and the database
        // is reopened. RocksDB begins it again, the store takes the space back, and it fails again, for ever.]
        if engine.isInPlace, !(health.isShortOfSpace && mayGainRoom) {
            health.holdReserve(unflushedBytes: engine.commitThreadDatabase?.unflushedBytes ?? 0)
        }
        publishGauges()
        outcome.state = health.takeStateChange()
        if outcome.state != nil || outcome.reopened != nil || !outcome.restoredLogs.isEmpty { outcomes.post(outcome) }
    }

    /// Finds out whether a failed flush or compaction prevents writes, by writing a row. RocksDB runs both on threads
    /// of its own, so no call returns their errors; but if an error prevents writes, the next write fails. A compaction
    /// that found no space does not prevent writes.
    private func checkBackgroundErrors(of database: Database) {
        let errors = database.backgroundErrors
        guard errors > harmlessErrors else { return }
        batch.rows.put(
            database.handle(.meta), key: MetaRow.uptime, value: MetaRow.number(batch.uptime.milliseconds))
        if write(to: database, synced: true) == nil { harmlessErrors = errors }
    }

    /// Writes all rows in memory to RocksDB's table files if somebody has removed or cut a log file that holds some of
    /// them. Nothing is lost then. Returns the names of the removed or cut log files.
    private func restoreLogs(of database: Database) -> [String] {
        let damaged = logs.check(database, in: engine.directory, engine.durability)
        guard !damaged.isEmpty else { return [] }
        do throws(RocksFailure) {
            try database.flush()
            return damaged
        } catch {
            health.fail(error)
            return []
        }
    }

    /// Begins to compact the database when the disk is nearly full, to free the space of deleted rows. RocksDB compacts
    /// in the background, so the commit thread goes on.
    private func compact(nowNanoseconds: UInt64) {
        // After a compaction has failed for lack of disk space, RocksDB neither compacts nor flushes until the database
        // is reopened, so it is useless to begin another compaction.
        guard health.fault == nil, let database = engine.commitThreadDatabase, database.backgroundErrors == 0 else {
            return compactions.end(nowNanoseconds: nowNanoseconds, isComplete: false)
        }
        guard !database.isCompacting else { return }
        compactions.end(nowNanoseconds: nowNanoseconds, isComplete: false)
        // The bytes that a compaction must free so that a full disk takes writes again: a quarter of the space that is
        // reserved for deletes and compactions.
        let usefulBytes = health.disk.reserveBytes / CommitCommand.allQuarters
        guard compactions.isDue(nowNanoseconds: nowNanoseconds, usefulBytes: usefulBytes) else { return }
        health.releaseReserve()
        compactions.begin(nowNanoseconds: nowNanoseconds)
        do throws(RocksFailure) {
            if try database.beginCompaction() { return }
            compactions.end(nowNanoseconds: monotonicNanoseconds(), isComplete: true)
        } catch {
            health.fail(error)
            compactions.end(nowNanoseconds: monotonicNanoseconds(), isComplete: false)
        }
    }

    /// Reopens RocksDB after a failure, if that can succeed. Returns the list of tables and the metadata as reloaded
    /// from disk, or nil if RocksDB was not reopened. Reopening clears RocksDB's error state and replays its
    /// write-ahead log into new table files. This makes data durable that a failed sync left only in the page cache.
    private func reopenIfPossible(nowNanoseconds: UInt64) -> CommitOutcome.Reopened? {
        let unflushedBytes = engine.commitThreadDatabase?.unflushedBytes ?? 0
        guard health.shouldReopen(
            unflushedBytes: unflushedBytes, nowNanoseconds: nowNanoseconds, isInPlace: engine.isInPlace)
        else { return nil }
        return reopen()
    }

    /// Closes the database and opens it again. Returns nil if that failed; the store then refuses writes.
    private func reopen() -> CommitOutcome.Reopened? {
        endCopy()
        do throws(StoreOpenError) {
            uncompactedFamilies = damagedFamilies.all
            try engine.reopen(damagedFamilies: uncompactedFamilies) { health.makeRoomToReopen() }
            let loaded = try LoadedState(
                reading: Self.require(engine.commitThreadDatabase), directory: engine.directory,
                partitions: options.partitions)
            resume(with: loaded)
            return CommitOutcome.Reopened(tables: loaded.tables, meta: loaded.meta)
        } catch {
            cannotReopen = if case .damaged = error { true } else { false }
            health.fail(error)
            return nil
        }
    }

    /// Accepts writes again after RocksDB was reopened. First replaces the metadata cached in memory, such as the list
    /// of tables, with `loaded`, which was read from the reopened database.
    private func resume(with loaded: LoadedState) {
        state.reload(loaded)
        journal = loaded.journal
        batch.versions.removeAll()
        // The removal of a damaged file may have uncovered rows that were deleted in it.
        batch.ceilings = KeyCeilings()
        unsyncedSinceNanoseconds = nil
        reopens += 1
        cannotReopen = false
        harmlessErrors = 0
        logs.reset()
        health.clearFault()
        health.resumeCompactions(of: Self.require(engine.commitThreadDatabase))
    }

    private func publishGauges() {
        var now = StoreGauges()
        now.freeDiskBytes = health.disk.availableBytes
        now.freeDiskFiles = health.disk.availableFiles
        now.lastFailure = health.lastFailure
        now.totalDiskBytes = health.disk.space?.totalBytes ?? 0
        now.diskReserveBytes = health.disk.reserveBytes
        now.blockCacheBytes = engine.blockCacheUsedBytes
        now.reopens = reopens
        now.isBeyondRepair = cannotReopen || damagedFamilies.isBeyondRepair
        now.isReadable = !cannotReopen || engine.commitThreadDatabase != nil
        engine.commitThreadDatabase?.fill(&now)
        gauges.publish(now)
    }
}

// Replacing damaged table files. RocksDB refuses all writes after a compaction has met a damaged block. The database is
// then reopened without compactions of the column family, which would meet the block again, and the family is replaced
// by a copy of its readable rows.
extension Committer {
    /// Finds out whether a write failed because a compaction has met a damaged table file.
    private func noteDamage(_ failure: RocksFailure, in database: Database) {
        guard failure.isCorruption else { return }
        let place = DamagedPlace(reason: failure.message)
        engine.damage.note(place)
        guard let family = place.file.flatMap(database.family),
            damagedFamilies.insert(place, of: family, nowNanoseconds: monotonicNanoseconds())
        else { return }
        // A compaction has met a damaged file, so RocksDB refuses writes until it is reopened. Reopening needs no
        // backoff: it turns off compactions of the damaged column family, so the failure cannot recur.
        health.reopenSoon()
    }

    /// Notes the column families in which reads or the scrub have found damage, so that they are replaced before a
    /// compaction meets it. That of the items is left out, because other replicas restore its rows one by one.
    private func examineDamage(in database: Database) {
        let found = engine.damage.found
        guard found > examinedDamage else { return }
        examinedDamage = found
        let places = engine.damage.places
        for file in database.tableFiles {
            guard let family = file.family, family != .items else { continue }
            for place in places where place.file == file.name {
                damagedFamilies.insert(place, of: family, nowNanoseconds: tickedAtNanoseconds)
            }
        }
    }

    /// Reads the damaged table files again, and takes those that are intact after all off the lists of damage.
    private func verifyDamage(nowNanoseconds: UInt64) {
        guard copy == nil else { return }
        let intact = damagedFamilies.removeIntact(nowNanoseconds: nowNanoseconds) { [engine] in
            TableFile.findDamage(at: engine.directory + "/" + $0) != nil
        }
        engine.damage.removePlaces(in: intact)
    }

    /// Copies the next few rows from a column family with a damaged table file into a new column family. When all rows
    /// are copied, the new family replaces the damaged one.
    private func copyDamagedFamily() {
        guard !damagedFamilies.isEmpty, health.fault == nil, let database = engine.commitThreadDatabase else { return }
        if health.isShortOfSpace {
            database.abandonCopy()
            return endCopy()
        }
        do throws(RocksFailure) {
            if copy == nil { try beginCopy(database) }
            guard let family = copy?.family,
                let progress = try copy?.copyRows(database, maximumBytes: StorageLimits.copiedBytesPerStep)
            else { return }
            switch progress {
            case .unfinished: break
            case .impossible:
                damagedFamilies.markUncopied(family)
                database.abandonCopy()
                endCopy()
            case .complete:
                try database.replaceByCopy(family)
                damagedFamilies.remove(family)
                finishCopy()
            }
        } catch {
            health.fail(error)
            noteDamage(error, in: database)
        }
    }

    private func beginCopy(_ database: Database) throws(RocksFailure) {
        guard let family = damagedFamilies.nextToCopy,
            health.disk.hasRoom(forCopyOf: database.tableFileBytes(of: family))
        else { return }
        let begun = try FamilyCopy(of: family, in: database, partitions: options.partitions, damage: engine.damage)
        batch.rows.copied = (database.handle(family), begun.handle)
        copy = begun
    }

    private func endCopy() {
        copy = nil
        batch.rows.copied = nil
    }

    /// Ends the repair of a damaged column family whose readable rows were copied to a new one: reopens the database,
    /// which switches to the copy. Compactions of these rows then work again.
    private func finishCopy() {
        var outcome = CommitOutcome()
        outcome.reopened = reopen()
        engine.damage.removeRepaired(in: engine.directory)
        outcome.state = health.takeStateChange()
        publishGauges()
        outcomes.post(outcome)
    }
}
