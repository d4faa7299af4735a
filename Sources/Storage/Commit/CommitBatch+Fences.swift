internal import Cluster

// Fences. Before a conditional write, its coordinator asks the replicas of the key to refuse all older writes, so that
// no other write can come between the item that it reads and the one that it writes.

extension CommitBatch {
    /// Adds a fence to the commit batch: the promise to a conditional write to refuse writes of its key below
    /// `version`. Refuses the fence if the key has an item at or above that version, or a higher fence, or if writes of
    /// that version are rejected because tombstones of their age are being purged.
    mutating func judge(
        fence version: Version, at place: RowPlace, against state: CommitState, in database: Database
    ) -> WriteResult {
        if let refusal = refusal(of: place, against: state) { return refusal }
        let address = ItemAddress(table: place.table, key: place.key)
        let hash = encodeItemKey(of: address)
        let held: EntryHeader?
        do throws(StoreError) {
            held = try heldHeader(of: address, hash: hash, in: database)
        } catch {
            if error.isDamage { damage.note(row: place) }
            return refusal(after: error)
        }
        let mark = state.purgeMarks[KeyPlace(key: place.key, partitions: options.partitions).partition]
        let standing = fence(at: place, against: state)
        if let verdict = mark.verdict(onFence: version, held: held?.version, standing: standing) { return verdict }
        let meta = database.handle(.meta)
        rows.put(meta, key: MetaRow.fenceKey(place), value: MetaRow.fenceValue(version))
        staged.setFence(version, at: place)
        if version.clock > state.fencedClock {
            rows.put(meta, key: MetaRow.fenced, value: MetaRow.number(staged.fencedClock.rawValue))
        }
        report.applied += 1
        return .committed
    }

    /// The fence of a key: the version of the conditional write for which older writes are refused. Nil if there is
    /// none.
    func fence(at place: RowPlace, against state: CommitState) -> Version? {
        if state.fences.isEmpty, staged.meta.fences.isEmpty { return nil }
        let fence = staged.meta.fences[place] ?? state.fences[place]
        return fence == .zero ? nil : fence
    }

    /// Adds to the commit batch the removal of a key's fence, the version below which its writes are refused. The fence
    /// is obsolete once a write at or above it is stored, or once this node no longer holds the table or the partition.
    mutating func removeFence(at place: RowPlace, in database: Database) {
        rows.delete(database.handle(.meta), key: MetaRow.fenceKey(place))
        staged.setFence(.zero, at: place)
    }
}
