internal import Base
internal import Model

/// Keeps the commit thread between two batches, while other members take their snapshots.
final class CommitHold: Sendable {
    let token: UInt64
    private let hasEnded: Locked<Bool> = Locked(false)

    init(token: UInt64) { self.token = token }

    var isOver: Bool { hasEnded.withLock { $0 } }

    /// Returns false if the hold had ended already.
    @discardableResult
    func end() -> Bool {
        hasEnded.withLock { ended in
            defer { ended = true }
            return !ended
        }
    }
}

extension Committer {
    /// The placeholder files count as free. [Otherwise: a store on a full disk ends its snapshots whenever it takes
    /// back the reserve that it had released for a compaction.]
    private var freeBytes: UInt64 {
        DataDirectory.space(engine.directory).map { $0.freeBytes + health.disk.placeholderBytes } ?? .max
    }

    /// A store that refuses writes takes snapshots, too: a backup is then wanted most.
    func takeSnapshot(and hold: CommitHold) {
        defer { hold.end() }
        engine.running.commit.start()
        var outcome = CommitOutcome()
        guard let database = engine.commitThreadDatabase, database.backupSnapshots.count < SnapshotLimits.perNode else {
            outcome.results = [.refused(engine.commitThreadDatabase == nil ? .queueFull : .snapshotLimit)]
            return outcomes.post(outcome)
        }
        let least = min(2 * (options.diskReserveBytes ?? StorageLimits.diskReserveBytes), freeBytes / 2)
        database.backupSnapshots.keep(HeldSnapshot(database.snapshot(), state), as: hold.token, leastFreeBytes: least)
        outcome.results = [.committed]
        outcomes.post(outcome)
        // The hold waits for other members, and not for the disk.
        engine.running.commit.stop()
        defer { engine.running.commit.start() }
        let end = monotonicNanoseconds() + SnapshotLimits.holdMilliseconds * 1_000_000
        while !hold.isOver, monotonicNanoseconds() < end { sleepThread(nanoseconds: 200_000) }
    }

    func tendSnapshots(of database: Database, nowNanoseconds now: UInt64) {
        let snapshots = database.backupSnapshots
        // A failed database writes nothing, so its snapshots take no further space, and end only if nobody reads them.
        guard health.fault == nil else { return snapshots.endUnaffordable(freeBytes: .max, nowNanoseconds: now) }
        if snapshots.count > 0 { snapshots.endUnaffordable(freeBytes: freeBytes, nowNanoseconds: now) }
        unlinkDroppedFiles(in: database, isLate: true)
    }

    /// Waits until no snapshot is left. [Otherwise: the rows of a deleted table silently vanish from a backup.]
    func unlinkDroppedFiles(in database: Database, isLate: Bool) {
        while database.backupSnapshots.count == 0, let table = droppedWithFiles.popLast() {
            compactions.countUnknown()
            do throws(RocksFailure) {
                try DroppedTableCleanup.unlinkFiles(table, database)
                guard isLate else { continue }
                // By now, the deletion of the rows may have been in one of those files.
                let deletion = WriteBatch()
                DroppedTableCleanup.stage(table, in: deletion, of: database)
                try database.write(deletion, synced: true)
            } catch {
                health.fail(error)
            }
        }
    }
}
