internal import Cluster

/// Rows of the `meta` family that both the event loop and the commit thread keep in memory: all of them, as read when
/// the store is opened, or those that one batch changed.
struct MetaSnapshot: Sendable {
    var storeID: StoreID?
    /// The contents of the rows in which the node stores what it knows about its cluster. Empty bytes stand for a
    /// removed row, except in the row with the members and the replication settings, which may be empty.
    var cluster: [ClusterRow: [UInt8]] = [:]
    /// The clocks up to which each partition rejects late writes and has purged its tombstones. Partitions in which no
    /// purge has ever begun are left out.
    var purgeMarks: [PartitionID: PurgeMark] = [:]
    /// The counts and bytes of the hints for each member, keyed by the member's index.
    var hintTotals: [MemberIndex: HintTotals] = [:]

    /// The fence of each key that has one: the version below which writes of the key are refused. In the changes of a
    /// batch, version zero means that the fence is removed.
    var fences: [RowPlace: Version] = [:]

    mutating func merge(_ changes: MetaSnapshot) {
        storeID = changes.storeID ?? storeID
        cluster.merge(changes.cluster) { $1 }
        purgeMarks.merge(changes.purgeMarks) { $1 }
        hintTotals.merge(changes.hintTotals) { $1 }
        for (place, version) in changes.fences { fences[place] = version == .zero ? nil : version }
    }

    /// The clocks up to which each partition rejects late writes and has purged its tombstones. They are returned as an
    /// array indexed by partition, because every write looks them up.
    func purgeMarks(partitions: Int) -> [PurgeMark] {
        (0..<partitions).map { purgeMarks[PartitionID($0)] ?? PurgeMark() }
    }
}
