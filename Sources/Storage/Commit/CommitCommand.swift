internal import Cluster

/// A change that the event loop requests from the commit thread. Each command gets one result, in the order in which
/// the commands were submitted.
enum CommitCommand: Sendable {
    case shared(Shared)
    case exclusive(Exclusive)

    /// A command that the commit thread may commit together with others, in one batch with one sync.
    enum Shared: Sendable {
        case item(ReplicaWrite)
        /// A command refers to its hint instead of containing it, because a hint is larger than an item and would
        /// enlarge every element of the command queue.
        indirect case hint(Hint)
        case settlements([HintSettlement])
        case fence(Version, RowPlace)
    }

    /// A command that shares no batch with commands of other kinds. It changes state, such as the table catalog, that
    /// decides whether later commands are accepted. Only creations and deletions of tables are batched together.
    enum Exclusive: Sendable {
        case table(TableState)
        case forget([TableState])
        case clusterRow(ClusterRow, [UInt8])
        case storeID(StoreID)
        case promise(HybridTimestamp, partition: PartitionID)
        case purge(Purge)
        indirect case restoration(Restoration)
    }

    static let allQuarters: UInt64 = 4

    /// How many quarters of the disk reserve, the space that items may not use, must stay free for the command to be
    /// accepted. All four for a command that adds data; one for a delete, which frees space later, and for what the
    /// node must store about its cluster; none for a command that removes rows, so that a table can be deleted even
    /// when tombstones have filled the disk.
    var reserveQuarters: UInt64 {
        switch self {
        case .shared(let command): command.reserveQuarters
        case .exclusive(let command): command.reserveQuarters
        }
    }

    /// The size of the command in bytes, as counted towards the byte limits of the commit queue and of a batch.
    var weightBytes: Int {
        switch self {
        case .shared(let command): command.weightBytes
        case .exclusive(let command): command.weightBytes
        }
    }
}

extension CommitCommand.Shared {
    var weightBytes: Int {
        switch self {
        case .item(let write): write.key.bytes.count + write.item.value.count + StorageLimits.operationOverheadBytes
        case .hint(let hint): hint.weightBytes + StorageLimits.operationOverheadBytes
        case .settlements(let settlements):
            settlements.reduce(StorageLimits.operationOverheadBytes) { sum, settlement in
                sum + settlement.place.key.bytes.count + StorageLimits.rowOverheadBytes
            }
        case .fence(_, let place): place.key.bytes.count + StorageLimits.operationOverheadBytes
        }
    }

    /// See `CommitCommand.reserveQuarters`.
    var reserveQuarters: UInt64 {
        switch self {
        case .settlements: 0
        case .fence: 1
        case .item(let write): write.item.isTombstone ? 1 : CommitCommand.allQuarters
        case .hint(let hint): hint.write.item.isTombstone ? 1 : CommitCommand.allQuarters
        }
    }
}

extension CommitCommand.Exclusive {
    var weightBytes: Int {
        switch self {
        case .purge(let purge):
            purge.rows.reduce(StorageLimits.operationOverheadBytes) { sum, row in
                sum + row.key.bytes.count + StorageLimits.rowOverheadBytes
            }
        case .clusterRow(_, let bytes): bytes.count + StorageLimits.operationOverheadBytes
        case .restoration(let restoration):
            restoration.place.key.bytes.count + (restoration.item?.value.count ?? 0)
                + StorageLimits.operationOverheadBytes
        case .forget(let deletions):
            deletions.reduce(StorageLimits.operationOverheadBytes) { sum, table in
                sum + table.name.description.utf8.count + StorageLimits.rowOverheadBytes
            }
        case .table, .storeID, .promise: StorageLimits.operationOverheadBytes
        }
    }

    /// See `CommitCommand.reserveQuarters`.
    var reserveQuarters: UInt64 {
        switch self {
        case .table(let state): state.isDeleted ? 0 : CommitCommand.allQuarters
        case .purge, .forget: 0
        case .clusterRow, .storeID, .promise, .restoration: 1
        }
    }

    /// Whether this command raises the durable sequence: the number of the last synced write, which members report to
    /// each other to detect a rolled-back disk. Storing another member's number does not raise it. [Otherwise: two idle
    /// nodes store each other's new numbers for ever.]
    var raisesDurableSequence: Bool {
        switch self {
        case .table, .forget, .purge, .restoration: true
        case .clusterRow, .storeID, .promise: false
        }
    }
}
