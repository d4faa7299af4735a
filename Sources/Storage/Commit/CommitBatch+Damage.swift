internal import Base
internal import Cluster

// Repairing rows that are damaged on the disk: each is replaced by the row that other replicas hold.

extension CommitBatch {
    /// Adds the repair of a damaged row to the commit batch. The stored counts and digest of the row's key range (its
    /// Merkle tree leaf) date from before the damage. If recomputing them with the row that other replicas sent gives
    /// the same values, that row is the lost one and is accepted. Otherwise it is accepted only if a quorum of other
    /// replicas answered.
    mutating func stage(
        _ restoration: Restoration, against state: CommitState, in database: Database
    ) -> WriteResult {
        let place = restoration.place
        guard state.liveTables.contains(place.table) else { return .tableDeleted }
        let address = ItemAddress(table: place.table, key: place.key)
        if (try? database.item(address, tier: .disk)) != nil { return .committed }
        let leaf = LeafAddress(
            table: place.table, place: KeyPlace(key: place.key, partitions: options.partitions))
        // For a conditional write, this replica may have promised to refuse writes of the key below some version (a
        // fence). A damaged row is not restored from an item below that version. Once the conditional write is decided,
        // the other replicas hold an item at or above it, which can be restored.
        let fence = fence(at: place, against: state)
        if let fence, restoration.item?.version ?? .zero < fence {
            return .refused(.damaged("a conditional write of a damaged row is not settled yet"))
        }
        let header = restoration.item.map(EntryHeader.init(of:))
        var sums: EntrySums
        do throws(StoreError) {
            sums = try database.readableSums(of: leaf, except: address)
        } catch {
            return refusal(after: error)
        }
        if let header { sums.add(header.sums(address)) }
        guard sums == state.leaves.sums(of: leaf) || restoration.isQuorum else {
            return .refused(.damaged("too few replicas answer for a damaged row"))
        }
        let hash = encodeItemKey(of: address)
        let indexKey = RowKey.index(leaf, place.key.bytes)
        if let item = restoration.item, let header {
            record.removeAll(keepingCapacity: true)
            ItemRecord.append(item, header: header, to: &record)
            rows.put(database.handle(.items), key: itemKey, value: record)
            rows.put(database.handle(.index), key: indexKey, value: [])
            // The cache of versions need not keep the repaired entry: the repair has a commit batch of its own, so no
            // other command looks the entry up before it is on the disk.
            _ = versions.store(header, of: address, hash: hash)
        } else {
            rows.delete(database.handle(.items), key: itemKey)
            rows.delete(database.handle(.index), key: indexKey)
            versions.remove(address, hash: hash)
        }
        if fence != nil { removeFence(at: place, in: database) }
        staged.restore(header, sums: sums, of: leaf)
        report.applied += 1
        return .committed
    }
}

extension Database {
    /// Computes the counts and the digest of a Merkle tree leaf, a range of keys, from all of its entries that can be
    /// read, to check the repair of a damaged entry. That entry, `excluded`, is left out.
    fileprivate func readableSums(
        of leaf: LeafAddress, except excluded: ItemAddress
    ) throws(StoreError) -> EntrySums {
        var sums = EntrySums()
        let prefix = RowKey.leaf(leaf)
        let index = rows(.index, lower: prefix, upper: prefix + [0xFF])
        index.seekToFirst()
        while index.isAtRow {
            if let key = index.withRow({ row, _ in RowKey.indexKey(of: row) }), key != excluded.key {
                let address = ItemAddress(table: leaf.table, key: key)
                let header = try? header(of: address, row: RowKey.item(leaf.table, key.bytes), tier: .disk)
                if let header { sums.add(header.sums(address)) }
            }
            index.step(reverse: false)
        }
        do throws(RocksFailure) {
            try index.check()
        } catch {
            throw StoreError(error)
        }
        return sums
    }
}
