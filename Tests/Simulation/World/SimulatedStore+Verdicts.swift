internal import Cluster

// The commit thread judges each write, offer and fence by the row, the purge mark and the fence of its key.
extension SimulatedStore {
    func decide(_ write: ReplicaWrite, _ batch: inout SimulatedBatch) -> WriteResult {
        guard isLive(write.table, batch) else { return .tableDeleted }
        let address = SimulatedDisk.Address(table: write.table, key: write.key)
        if isDamaged(write.table, write.key) { return .refused(.damaged(Self.damage)) }
        let staged = batch.items[address]
        let held = staged ?? disk.items[address]
        if let replaced = write.replaces, !write.isOffer, replaced != held?.version ?? .zero {
            return .superseded(by: held?.version ?? .zero)
        }
        if let held, !isNewer(write, than: held, ofSameBatch: staged != nil) {
            return write.result(supersededBy: HeldVersion(held), fenced: max(disk.fencedClock, batch.fencedClock))
        }
        let partition = KeyPlace(key: write.key, partitions: partitions).partition
        let mark = batch.marks[partition] ?? disk.mark(of: partition)
        if let verdict = mark.verdict(on: write, held: held.map(HeldVersion.init)) { return verdict }
        if write.isOffer, let verdict = mark.verdict(onOffer: write, held: held?.version) { return verdict }
        if let fence = fence(of: address, batch) {
            guard !write.isRefused(by: fence) else { return .fenced(by: fence) }
            if write.ends(fence) { batch.fences[address] = .some(nil) }
        }
        if write.isOffer, !PlantedFault.offerLeavesFencedClock.isPlanted {
            batch.fencedClock = max(batch.fencedClock, write.item.version.clock)
        }
        onWrite(write)
        batch.logged.append((write.table, write.logged(in: partition)))
        batch.stage(write.item, at: address)
        return .committed
    }

    private func isNewer(_ write: ReplicaWrite, than held: StoredItem, ofSameBatch: Bool) -> Bool {
        if write.isRepair, PlantedFault.olderOverNewer.isPlanted { return write.item.version != held.version }
        return HeldVersion(write.item).replaces(HeldVersion(held), ofSameBatch: ofSameBatch)
    }

    func fence(of address: SimulatedDisk.Address, _ batch: SimulatedBatch) -> Version? {
        batch.fences[address] ?? disk.fences[address]
    }

    func decide(fence version: Version, at place: RowPlace, _ batch: inout SimulatedBatch) -> WriteResult {
        guard isLive(place.table, batch) else { return .tableDeleted }
        if isDamaged(place.table, place.key) { return .refused(.damaged(Self.damage)) }
        let address = SimulatedDisk.Address(table: place.table, key: place.key)
        let partition = KeyPlace(key: place.key, partitions: partitions).partition
        let mark = batch.marks[partition] ?? disk.mark(of: partition)
        let held = batch.items[address] ?? disk.items[address]
        let standing = fence(of: address, batch)
        if let verdict = mark.verdict(onFence: version, held: held?.version, standing: standing) { return verdict }
        if !PlantedFault.fenceNotKept.isPlanted { batch.fences[address] = .some(version) }
        batch.fencedClock = max(batch.fencedClock, version.clock)
        batch.highestClock = max(batch.highestClock, version.clock)
        batch.changes += 1
        return .committed
    }
}
