internal import Base
internal import Model

// The tick, the commit thread's periodic work: twice a second it checks the data directory, its free space, the log
// files and RocksDB's background errors, reopens a failed database, and compacts it on a full disk. It also runs while
// nobody writes, because even then the disk can fill up or become free again, and a flush can fail.
extension Committer {
    func tickIfDue() {
        let now = monotonicNanoseconds()
        guard now - tickedAtNanoseconds >= UInt64(StorageLimits.tickMilliseconds) * 1_000_000 else { return }
        tick(nowNanoseconds: now)
    }

    func tick(nowNanoseconds now: UInt64) {
        tickedAtNanoseconds = now
        health.checkDisk(nowNanoseconds: now) { engine.isInPlace }
        var outcome = CommitOutcome()
        if let database = engine.commitThreadDatabase { tendSnapshots(of: database, nowNanoseconds: now) }
        if health.fault == nil, let database = engine.commitThreadDatabase {
            // These are taken first, so that the damage which the same scrub has found in other families is examined.
            let repaired: [DamagedPlace] = engine.damage.placesToReplace
            examineDamage(in: database)
            condemnItemFiles(at: repaired, in: database)
            adaptToBacklog(of: database, nowNanoseconds: now)
            checkBackgroundErrors(of: database)
            batch.indexSizes.refresh(state, in: database)
            outcome.restoredLogs = restoreLogs(of: database)
            files.check(database, in: engine.directory, nowNanoseconds: now)
            limitLog(of: database)
        }
        // Deleted bytes are counted to trigger a compaction on a full disk. The count is reset only when the disk has
        // plenty of room. [Otherwise: the count is reset when the disk barely has room. The disk fills up again, and
        // with a count of 0 no compaction frees the space of the deleted rows.]
        if !health.isShortOfSpace, health.disk.hasRoom(leavingQuarters: 2 * CommitCommand.allQuarters) {
            compactions.reset()
            engine.commitThreadDatabase?.paceCompactions(nowNanoseconds: now)
            if health.fault == nil, let open = engine.commitThreadDatabase { open.passedDeletions.tick(open) }
        }
        // After a compaction has found no space, RocksDB compacts nothing more until the database is reopened.
        if harmlessErrors > 0 { compactions.countUnknown() }
        scheduleCompactionOfStaleValues()
        verifyDamage(nowNanoseconds: now)
        if health.fault != nil || harmlessErrors > 0 || !uncompactedFamilies.allSatisfy(damagedFamilies.all.contains) {
            outcome.reopened = reopenIfPossible(nowNanoseconds: now)
        }
        if let reopened = tendErasure(nowNanoseconds: now) { outcome.reopened = reopened }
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
    func compact(nowNanoseconds: UInt64) {
        // After a compaction has failed for lack of disk space, RocksDB neither compacts nor flushes until the database
        // is reopened, so it is useless to begin another compaction.
        guard health.fault == nil, let database = engine.commitThreadDatabase, database.backgroundErrors == 0 else {
            return compactions.end(nowNanoseconds: nowNanoseconds, isComplete: false)
        }
        guard !database.isCompacting, !holdsCompactions else { return }
        compactions.end(nowNanoseconds: nowNanoseconds, isComplete: false)
        guard compactions.isDue(nowNanoseconds: nowNanoseconds, usefulBytes: usefulCompactionBytes) else { return }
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
    func reopenIfPossible(nowNanoseconds: UInt64) -> CommitOutcome.Reopened? {
        let unflushedBytes = engine.commitThreadDatabase?.unflushedBytes ?? 0
        guard
            health.shouldReopen(
                unflushedBytes: unflushedBytes, nowNanoseconds: nowNanoseconds, isInPlace: engine.isInPlace)
        else { return nil }
        let reopened: CommitOutcome.Reopened? = reopen()
        if reopened != nil { reopens += 1 }
        return reopened
    }

    /// Closes the database and opens it again. Returns nil if that failed; the store then refuses writes.
    func reopen() -> CommitOutcome.Reopened? {
        endCopy()
        endErasure()
        state.leaves.unsettleAll()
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
        cannotReopen = false
        harmlessErrors = 0
        logs.reset()
        health.clearFault()
        if !holdsCompactions { health.resumeCompactions(of: Self.require(engine.commitThreadDatabase)) }
    }

    func publishGauges() {
        var now = StoreGauges()
        now.freeDiskBytes = health.disk.availableBytes
        now.freeDiskFiles = health.disk.availableFiles
        now.lastFailure = health.lastFailure
        now.totalDiskBytes = health.disk.space?.totalBytes ?? 0
        now.diskReserveBytes = health.disk.reserveBytes
        now.blockCacheBytes = engine.blockCacheUsedBytes
        now.reopens = reopens
        now.replacedFiles = replacedFiles
        now.missingFiles = files.missing
        now.indexBytes = batch.indexSizes.byTable
        now.isBeyondRepair = cannotReopen || damagedFamilies.isBeyondRepair
        now.isReadable = !cannotReopen || engine.commitThreadDatabase != nil
        engine.commitThreadDatabase?.fill(&now)
        let (budget, readers) = (options.blockCacheBytes, options.chargesTableReaders ? Int(now.tableReaderBytes) : 0)
        let capacity = max(budget - readers - growth.borrowedBytes, budget / 4)
        engine.resizeBlockCache(to: capacity)
        now.isBlockCacheFull = now.blockCacheBytes > capacity / 16 * 15
        gauges.publish(now)
    }
}

// Replacing damaged table files. RocksDB refuses all writes after a compaction has met a damaged block. The database is
// then reopened without compactions of the column family, which would meet the block again, and the family is replaced
// by a copy of its readable rows. Damage that reads or the scrub have found leads to such a copy, too.
extension Committer {
    private static let itemCopyPauseNanoseconds: UInt64 = 3_600_000_000_000

    /// Finds out whether a write failed because a compaction has met a damaged table file.
    func noteDamage(_ failure: RocksFailure, in database: Database) {
        guard failure.isCorruption else { return }
        let place = DamagedPlace(reason: failure.message)
        engine.damage.note(place)
        guard let family = place.file.flatMap(database.family) else { return }
        damagedFamilies.insert(place, of: family, nowNanoseconds: monotonicNanoseconds())
        guard !uncompactedFamilies.contains(family) else { return }
        // A compaction has met a damaged file, so RocksDB refuses writes until it is reopened. Reopening needs no
        // backoff: it turns off compactions of the damaged column family, so the failure cannot recur.
        health.reopenSoon()
    }

    /// Notes the column families in which reads or the scrub have found damage, so that they are replaced before a
    /// compaction meets it. That of the items is left out, because other replicas restore its rows first.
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

    /// Notes the damaged table files of the items whose rows are restored, so that they are replaced, too. Other
    /// damaged families go first. [Otherwise: the copy ends with a reopening, which fails on a damaged file of `meta`,
    /// and the node can no longer hand its rows over.]
    ///
    /// They are noted only while there is room for the copy. [Otherwise: the next reopening stops the compactions of
    /// all items, so that deletes free nothing, and the room never comes.]
    private func condemnItemFiles(at places: [DamagedPlace], in database: Database) {
        guard !places.isEmpty, damagedFamilies.isEmpty, tickedAtNanoseconds >= nextItemCopyNanoseconds,
            health.disk.hasRoom(forCopyOf: database.tableFileBytes(of: .items))
        else { return }
        for file in database.tableFiles where file.family == .items {
            for place in places where place.file == file.name {
                damagedFamilies.insert(place, of: .items, nowNanoseconds: tickedAtNanoseconds)
            }
        }
    }

    /// Reads the damaged table files again, and takes those that are intact after all off the lists of damage.
    private func verifyDamage(nowNanoseconds: UInt64) {
        guard copy == nil else { return }
        let intact = damagedFamilies.removeIntact(nowNanoseconds: nowNanoseconds) { [engine] in
            engine.findDamage(inTableFile: $0) != nil
        }
        engine.damage.removePlaces(in: intact)
    }

    /// Copies the next few rows from a column family with a damaged table file into a new column family. When all rows
    /// are copied, the new family replaces the damaged one. A waiting store copies nothing, because the first release
    /// refuses the name of a copy.
    func copyDamagedFamily() {
        guard !damagedFamilies.isEmpty, !state.isWaiting, health.fault == nil,
            let database = engine.commitThreadDatabase
        else { return }
        if health.isShortOfSpace {
            postponeCopyOfItems()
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
                let files: [String] = damagedFamilies.files(of: family)
                damagedFamilies.remove(family)
                finishCopy(replacing: files)
            }
        } catch {
            health.fail(error)
            noteDamage(error, in: database)
        }
    }

    /// A copy of the items can wait unless a compaction has met their damage. [Otherwise: it fills the disk beside
    /// the clients' writes, is abandoned, and begins again at once.]
    private func postponeCopyOfItems() {
        guard damagedFamilies.all.contains(.items), !uncompactedFamilies.contains(.items) else { return }
        damagedFamilies.remove(.items)
        if copy != nil { nextItemCopyNanoseconds = tickedAtNanoseconds + Self.itemCopyPauseNanoseconds }
    }

    private func beginCopy(_ database: Database) throws(RocksFailure) {
        guard let family = damagedFamilies.nextToCopy,
            family == .secondary || health.disk.hasRoom(forCopyOf: database.tableFileBytes(of: family))
        else { return }
        let begun = try FamilyCopy(of: family, in: database, partitions: options.partitions, damage: engine.damage)
        batch.rows.copied = (database.handle(family), begun.handle)
        copy = begun
        if family == .secondary { try begun.resetBackfills(of: state.catalog.liveTables, database) }
    }

    private func endCopy() {
        copy = nil
        batch.rows.copied = nil
    }

    /// Ends the repair of a damaged column family whose readable rows were copied to a new one: reopens the database,
    /// which switches to the copy. Compactions of these rows then work again.
    private func finishCopy(replacing files: [String]) {
        replacedFiles += UInt64(files.count)
        var outcome = CommitOutcome()
        outcome.replacedFiles = files
        outcome.reopened = reopen()
        engine.damage.removeRepaired(in: engine.directory)
        outcome.state = health.takeStateChange()
        publishGauges()
        outcomes.post(outcome)
    }
}
