/// Two timestamps that govern the purge of tombstones on one replica of a partition: the purge promise (`promised`) and
/// the purge mark (`purged`). Both only increase.
///
/// All N replicas have durably promised a timestamp before any of them raises its purge mark to it. From then on no
/// late message can change the rows that the replicas are about to compare, or bring back an item whose tombstone is
/// about to be purged. So when the mark rises, every replica holds each row up to the mark that any replica holds, or a
/// newer version of it. A key without a row counts as deleted at the time of the mark.
package struct PurgeMark: Equatable, Sendable {
    /// The purge promise: late writes and hints with a version up to this timestamp are rejected. Only repairs, which
    /// copy rows of another replica, are accepted.
    package var promised = HybridTimestamp(rawValue: 0)
    /// The purge mark: every tombstone with a version up to this timestamp was held by all replicas and has been
    /// removed.
    package var purged = HybridTimestamp(rawValue: 0)

    package init() {}

    package init(promised: HybridTimestamp, purged: HybridTimestamp) {
        self.promised = promised
        self.purged = purged
    }
}

extension PurgeMark {
    /// Decides on a write whose version is not above the purge promise, the timestamp up to which tombstones may be
    /// purged. A late write of a client is rejected. A repair of a key that this replica does not hold counts as
    /// superseded by a purged delete, if its version is not above the purge mark, up to which they have been purged.
    /// The result is nil for all other writes, which are handled as usual. Requires: `held`, the version that this
    /// replica holds, is nil or older than the write.
    ///
    /// [Otherwise: a coordinator frozen for longer than gc-grace, or a hint on a node whose clock was set back,
    /// delivers a write of a purged key: the deleted item comes back.]
    package func verdict(on write: ReplicaWrite, held: HeldVersion?) -> WriteResult? {
        let clock = write.item.version.clock
        guard clock <= promised else { return nil }
        guard write.isRepair || PlantedFault.promiseSparesHeldKeys.isPlanted && held != nil else { return .expired }
        return held == nil && clock <= purged ? .superseded(by: .deleted(at: purged)) : nil
    }

    /// The tombstone that this replica reports for a key without a row, because the key's own tombstone may have been
    /// purged. Nil while no tombstone of the partition has ever been purged.
    package var deletion: StoredItem? {
        guard purged.rawValue > 0 else { return nil }
        return StoredItem(tombstone: .deleted(at: purged))
    }
}

extension Version {
    /// The version that a replica reports for a key whose tombstone may have been purged. It stands for all tombstones
    /// purged up to `mark`, and is at least as high as each of them.
    package static func deleted(at mark: HybridTimestamp) -> Version { Version(clock: mark, writeID: .max) }

    /// Whether this version stands for all purged tombstones up to its clock, instead of for a single write.
    package var isPurgeMark: Bool { writeID == .max }
}

/// One batch of a purge: records that a partition's tombstones are purged up to the timestamp `mark`, and removes the
/// tombstones in `rows`. A tombstone is removed only if it still has the version that is given with it.
package struct Purge: Equatable, Sendable {
    package struct Row: Equatable, Sendable {
        package let table: TableID
        package let key: ItemKey
        package let version: Version

        package init(table: TableID, key: ItemKey, version: Version) {
            self.table = table
            self.key = key
            self.version = version
        }
    }

    package let partition: PartitionID
    package let mark: HybridTimestamp
    package let rows: [Row]
    /// Whether the rows are removed because this node no longer holds the partition. Then the partition's purge
    /// timestamps and its promises to refuse older writes (fences) are removed as well.
    package let isRelease: Bool

    package init(partition: PartitionID, mark: HybridTimestamp, rows: [Row]) {
        self.partition = partition
        self.mark = mark
        self.rows = rows
        isRelease = false
    }

    /// Creates a batch that removes rows of a partition which this node no longer holds.
    package init(releasing partition: PartitionID, rows: [Row]) {
        self.partition = partition
        self.rows = rows
        mark = HybridTimestamp(rawValue: 0)
        isRelease = true
    }

    /// Returns the partition's two timestamps after this batch of a purge: up to which late writes are rejected, and up
    /// to which tombstones are removed. `current` are those that it has before.
    package func mark(after current: PurgeMark) -> PurgeMark {
        if isRelease { return PurgeMark() }
        let purged = max(current.purged, mark)
        return PurgeMark(promised: max(current.promised, purged), purged: purged)
    }
}
