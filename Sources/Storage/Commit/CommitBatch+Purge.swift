internal import Base
internal import Model

// Purges. A purge removes the old tombstones of a partition and stores the timestamp up to which they are removed (the
// purge mark). Other replicas rely on both, so both are always synced to the disk at once, even if the node syncs other
// writes only at intervals.

extension CommitBatch {
    /// Adds a new cutoff timestamp, `promise`, for a partition to the write batch. This replica then rejects writes and
    /// hints with versions up to the cutoff, so that tombstones of that age can be purged safely. If the current cutoff
    /// is at least as high, changes nothing and returns `.committed`.
    mutating func stage(
        promise: HybridTimestamp, of partition: PartitionID, against state: CommitState, in database: Database
    ) -> WriteResult {
        var mark = state.purgeMarks[partition]
        guard promise > mark.promised else { return .committed }
        mark.promised = promise
        stage(mark, of: partition, in: database)
        report.applied += 1
        return .committed
    }

    /// Adds a purge to the commit batch: removes the listed rows, usually old tombstones, and stores the timestamp up
    /// to which the partition is purged. A row stays if its version has changed since it was listed.
    mutating func stage(_ purge: Purge, against state: CommitState, in database: Database) -> WriteResult {
        let current = state.purgeMarks[purge.partition]
        let mark = purge.mark(after: current)
        do throws(StoreError) {
            try stageRemoval(of: purge, against: state, in: database)
        } catch {
            discard()
            return refusal(after: error)
        }
        if mark != current { stage(mark, of: purge.partition, in: database) }
        for table in state.logs.keys where purge.leavesGap(after: current) {
            log(.gap(purge.partition), of: table, state, in: database)
        }
        if purge.isRelease {
            let partitions = options.partitions
            for place in state.fences.keys
            where KeyPlace(key: place.key, partitions: partitions).partition == purge.partition {
                removeFence(at: place, in: database)
            }
        }
        if !rows.isEmpty { report.applied += 1 }
        return .committed
    }

    private mutating func stageRemoval(
        of purge: Purge, against state: CommitState, in database: Database
    ) throws(StoreError) {
        var removed: Set<ItemAddress> = []
        for row in purge.rows where state.liveTables.contains(row.table) {
            let place = KeyPlace(key: row.key, partitions: options.partitions)
            precondition(place.partition == purge.partition, "a purge names a row of another partition")
            let address = ItemAddress(table: row.table, key: row.key)
            guard !removed.contains(address) else { continue }
            let hash = encodeItemKey(of: address)
            guard let held = try heldHeader(of: address, hash: hash, in: database), held.version == row.version
            else { continue }
            let leaf = LeafAddress(table: row.table, place: place)
            setRow(to: nil, at: address, leaf, hash: hash, replacing: held, state, in: database)
            staged.remove(held, at: address, leaf: leaf, stored: state.leaves.sums)
            if !held.isTombstone, !purge.isRelease { log(row.logged, of: row.table, state, in: database) }
            removed.insert(address)
        }
    }

    private mutating func stage(_ mark: PurgeMark, of partition: PartitionID, in database: Database) {
        rows.put(
            database.handle(.meta), key: MetaRow.purgeMarkKey(partition), value: MetaRow.purgeMarkValue(mark))
        staged.setPurgeMark(mark, of: partition)
    }
}
