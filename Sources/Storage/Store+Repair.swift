package import Cluster

// The parts of the store that repair uses: Merkle trees for anti-entropy, tombstone purges, and hints.

extension Store {
    /// The anti-entropy digests of this node, indexed by partition: each is the XOR of the digests of all entries that
    /// the partition has in live tables. They include every write whose completion handler was called.
    package var roots: [UInt64] { leaves.roots }

    /// The digests of one partition's leaves, indexed by leaf. Anti-entropy compares them with those of another
    /// replica, to find the leaves that differ.
    package func leaves(of partition: PartitionID) -> [UInt64] { leaves.leaves(of: partition) }

    package func tombstones(of partition: PartitionID) -> UInt64 { leaves.tombstones(of: partition) }

    /// The clocks up to which a partition rejects late writes and has purged its tombstones. They include all changes
    /// whose commit the event loop has processed.
    package func mark(of partition: PartitionID) -> PurgeMark { meta.purgeMarks[partition] ?? PurgeMark() }

    /// The counts and bytes of the hints for each member that a hint was ever stored for, keyed by member index. They
    /// include all changes whose commit the event loop has processed.
    package var hintTotals: [MemberIndex: HintTotals] { meta.hintTotals }

    /// How long the store has been open, added up over all runs of the process; the age of hints is measured with it.
    /// After a crash it may lack the time since the last hint was stored, but no earlier time.
    package var uptimeMilliseconds: UInt64 { uptime.milliseconds }
}

// Fences.
extension Store {
    /// The fence of each key that has one: the version below which writes of the key are refused. Includes every commit
    /// whose result the event loop has processed.
    package var fences: [RowPlace: Version] { meta.fences }

    /// Stores a fence durably: from now on, all writes of its key below the version `fence` are refused. The highest
    /// clock that the store knows rises at once to that of the fence, so that this node creates no version that the
    /// fence refuses.
    package func submit(fence: Version, at place: RowPlace, completion: @escaping (WriteResult) -> Void) {
        raiseHighestClock(to: fence.clock)
        post(.shared(.fence(fence, place)), completion)
    }
}

extension Store {
    /// Durably promises to reject late writes of a partition up to the clock `promise`, because tombstones of that age
    /// are about to be purged. The highest clock that the store knows rises at once to `promise`, so that this node
    /// creates no version that it would reject.
    package func submit(
        promise: HybridTimestamp, partition: PartitionID, completion: @escaping (WriteResult) -> Void
    ) {
        raiseHighestClock(to: promise)
        post(.exclusive(.promise(promise, partition: partition)), completion)
    }

    /// Raises the clock up to which a partition's tombstones are purged, and removes the rows that the purge names.
    /// Requires: these rows are in that partition. Accepted while the disk is full, because it frees space.
    package func submit(_ purge: Purge, completion: @escaping (WriteResult) -> Void) {
        precondition(purge.rows.count <= StorageLimits.rowsPerCommand, "a purge names more rows than a batch may hold")
        raiseHighestClock(to: purge.mark)
        post(.exclusive(.purge(purge)), completion)
    }

    /// Replaces a damaged row with what the other replicas hold.
    package func submit(_ restoration: Restoration, completion: @escaping (WriteResult) -> Void) {
        if let item = restoration.item { raiseHighestClock(to: item.version.clock) }
        post(.exclusive(.restoration(restoration))) { [damage] result in
            if result == .committed || result == .tableDeleted { damage.restored(restoration.place) }
            completion(result)
        }
    }

    package func submit(_ hint: Hint, completion: @escaping (WriteResult) -> Void) {
        post(.shared(.hint(hint)), completion)
    }

    /// Removes hints that were delivered, were superseded or have expired. If a newer hint has meanwhile taken the
    /// place of one of them, the newer hint stays. Accepted while the disk is full, because it frees space.
    package func settle(_ hints: [HintSettlement], completion: @escaping (WriteResult) -> Void) {
        precondition(hints.count <= StorageLimits.rowsPerCommand, "more hints were settled than a batch may hold")
        post(.shared(.settlements(hints)), completion)
    }
}
