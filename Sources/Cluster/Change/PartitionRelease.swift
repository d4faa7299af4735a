/// Removes the rows of partitions that this node no longer holds, so that their disk space becomes free.
///
/// It begins when all operations have ended that were sent to this replica before the members changed. [Otherwise: a
/// write is sent again under the next cluster record, and this node holds the partition again. It acknowledges the
/// write, because it still has the row, and then removes the row.] It goes on looking for such rows afterwards, because
/// a write from before the change may have been stored late. While the members change, it does nothing: this node may
/// get a partition back.
final class PartitionRelease {
    private let replica: Replica
    private unowned let calls: any PeerCalls
    private let clock: any TimeSource
    private let observer: any ClusterObserver
    private let timeouts: OperationTimeouts
    /// Whether this node is serving clients. The removal of rows slows down meanwhile.
    private let isBusy: () -> Bool
    /// The partition whose rows are being removed; nil while there is none.
    private var partition: PartitionID?
    private var removedRows = 0
    private var nextAt: UInt64
    /// Whether the store is reading or removing rows. Until that has ended, this node must not copy any partition.
    private(set) var isWorking = false

    init(replica: Replica, calls: any PeerCalls, dependencies: MemberDependencies, isBusy: @escaping () -> Bool) {
        self.replica = replica
        self.calls = calls
        clock = dependencies.clock
        observer = dependencies.observer
        timeouts = OperationTimeouts(calls.roster, dependencies)
        self.isBusy = isBusy
        nextAt = clock.monotonicMilliseconds + timeouts.allEndMilliseconds
    }

    /// Stops the removal for now, because this node has another cluster record and may hold other partitions.
    func membersChanged() {
        partition = nil
        nextAt = clock.monotonicMilliseconds + timeouts.allEndMilliseconds
    }

    func tick() {
        guard clock.monotonicMilliseconds >= nextAt, !isWorking else { return }
        advance()
    }

    private func advance() {
        guard calls.roster.record.next == nil, replica.policy.votes else { return }
        guard let partition else {
            partition = formerPartition
            // The partition's purge mark (the time up to which tombstones were purged) and its fences (promises to
            // refuse older writes) are removed before its rows. [Otherwise: the rows are removed first, and then this
            // node gets the partition back: keys without a row count as deleted at the time of the mark.]
            if let partition { remove([], of: partition) } else { pause(ChangeLimits.releaseIntervalMilliseconds) }
            return
        }
        guard let leaf = replica.store.leaves(of: partition).firstIndex(where: { $0 != 0 }) else {
            if removedRows > 0 { observer.noted(.released(partition: partition, rows: removedRows)) }
            (self.partition, removedRows) = (nil, 0)
            return
        }
        removeRows(of: KeyPlace(partition: partition, leaf: UInt8(leaf)))
    }

    private func pause(_ milliseconds: UInt64) { nextAt = clock.monotonicMilliseconds + milliseconds }

    /// A partition that this node no longer holds, but of which it still stores rows, or records of tombstone purges or
    /// unfinished conditional writes, which are to be removed. Nil if there is none.
    private var formerPartition: PartitionID? {
        let (roster, store) = (calls.roster, replica.store)
        guard let own = roster.selfIndex else { return nil }
        let partitions = roster.record.partitions
        let fenced = Set(store.fences.keys.map { KeyPlace(key: $0.key, partitions: partitions).partition })
        let roots = store.roots
        return roster.record.partitionIDs.first { partition in
            (roots[partition] != 0 || store.mark(of: partition) != PurgeMark() || fenced.contains(partition))
                && !roster.preferenceList(partition: partition).contains(own)
        }
    }

    private func removeRows(of place: KeyPlace) {
        isWorking = true
        replica.store.list(LeafRequest(place, limit: ChangeLimits.rowsReleasedAtOnce)) { [self] result in
            isWorking = false
            // If the members have changed while the rows were read, this node perhaps holds the partition again, and
            // must keep its rows.
            guard partition == place.partition else { return }
            guard case .success(let list) = result else { return pause(ChangeLimits.releaseIntervalMilliseconds) }
            remove(
                list.rows.map { Purge.Row(table: $0.place.table, key: $0.place.key, version: $0.held.version) },
                of: place.partition)
        }
    }

    private func remove(_ rows: [Purge.Row], of partition: PartitionID) {
        isWorking = true
        let purge = PlantedFault.formerMarkKept.isPlanted
            ? Purge(partition: partition, mark: HybridTimestamp(rawValue: 0), rows: rows)
            : Purge(releasing: partition, rows: rows)
        replica.store.submit(purge) { [self] result in
            isWorking = false
            guard result == .committed else { return pause(ChangeLimits.releaseIntervalMilliseconds) }
            removedRows += rows.count
            if isBusy() { pause(ChangeLimits.releasePauseMilliseconds) } else if self.partition != nil { advance() }
        }
    }
}
