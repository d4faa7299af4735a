/// A call from one node to another. All operations are idempotent: a write is identified by its version.
package struct PeerCall: Equatable, Sendable {
    package enum Operation: Equatable, Sendable {
        /// The call reads the version of a key.
        case version(TableState, ItemKey)
        /// Reads an item.
        case get(TableState, ItemKey)
        /// The call stores a value or a tombstone under a key.
        case put(TableState, ItemKey, StoredItem)
        case readTable(TableName)
        case writeTable(TableState)
        case page(PageRequest)
        /// Reads the number of items, tombstones and bytes, and the digest, of each partition of a table. If the call
        /// names the table as deleted, the caller is about to delete it, and a replica without items of it refuses
        /// writes to the table for a while.
        case sums(TableState)

        /// Stores a copy of an item that the caller read from another replica. The replica accepts the copy even at an
        /// age at which it rejects the late write of a client.
        case repair(TableState, ItemKey, StoredItem)
        /// The call reads the table catalog of the called member, deleted tables included.
        case readCatalog
        /// Starts an anti-entropy session: compares the caller's digest of the partitions that both members hold with
        /// the digest of the called member.
        case compare(TreeDigest)
        /// The call reads the leaf digests of some partitions.
        case leaves([PartitionID])
        case list(LeafRequest)
        /// Asks the replica to reject, from now on, client writes with versions up to the given timestamp, as all
        /// replicas must before they purge tombstones of that age.
        case promise(partition: PartitionID, HybridTimestamp)
        /// Tells the replica to purge the tombstones of a partition up to the given timestamp. Requires: all replicas
        /// hold these tombstones.
        case purge(partition: PartitionID, HybridTimestamp)
        /// One step of a change of the cluster's members, such as accepting the next cluster record.
        case change(ChangeCall)

        /// Begins a conditional write at the replica: asks it to refuse older writes of the key from now on, and to
        /// return the item that it holds.
        case fence(TableState, ItemKey, FenceRequest)
        /// Asks whether the replica still has fences (promises to refuse writes older than a pending conditional write)
        /// that it granted at least this many milliseconds ago, in the partitions that it shares with the caller. The
        /// replica answers `stored` if it has none. Otherwise it refuses the call, and decides the outcome of these
        /// conditional writes at once.
        case settleFences(olderThanMilliseconds: UInt32)
    }

    package let operation: Operation
    /// How long the caller still waits for the answer, in milliseconds, measured when the call is sent. It is a
    /// duration and not a point in time, because the wall clocks of nodes differ.
    package var remainingMilliseconds: UInt32
    package let trace: RequestTrace

    package init(_ operation: Operation, remainingMilliseconds: UInt32, trace: RequestTrace) {
        self.operation = operation
        self.remainingMilliseconds = remainingMilliseconds
        self.trace = trace
    }

    func traced(by work: RequestTrace) -> PeerCall {
        PeerCall(operation, remainingMilliseconds: remainingMilliseconds, trace: work)
    }
}

/// The steps by which the members of a cluster agree on the next cluster record.
package enum ChangeCall: Equatable, Sendable {
    /// Asks the member that proposes cluster records to begin or cancel a change of the members.
    case request(MemberChange)
    /// Asks a member whether it is ready to work with the next cluster record. Changes nothing.
    case prepare(ClusterRecord)
    /// Asks a member to promise that it accepts no next cluster record under a lower ballot, and to tell which one it
    /// has accepted.
    case promise(Ballot)
    /// Asks a member to accept the next cluster record and to store it durably.
    case accept(Acceptance)
    /// Asks a member how far it has copied the partitions that it gets by a change of the members, to show operators
    /// the progress.
    case progress
}

/// Requests one page of a table from one member. A scan merges the pages of all members.
package struct PageRequest: Equatable, Sendable {
    package let table: TableState
    /// The keys that a scan may return: from `start`, inclusive, to `end`, exclusive, and only those that follow
    /// `after` in the direction of the scan.
    package var start: [UInt8]?
    package var end: [UInt8]?
    package var prefix: [UInt8] = []
    package var after: [UInt8]?
    package var reverse = false
    package var keysOnly = false
    package var limit: Int = 1000
    package var maximumBytes: Int = 1 << 18

    package init(table: TableState) {
        self.table = table
    }
}
