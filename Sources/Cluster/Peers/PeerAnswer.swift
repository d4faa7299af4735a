/// The answer of a replica to one call from a coordinator.
package enum PeerAnswer: Equatable, Sendable {
    /// The answer to a `version` call: the version of the item or tombstone that the replica holds under the key, nil
    /// if it holds neither. `floor` is the replica's purge promise: it rejects writes with versions up to this
    /// timestamp.
    case version(HeldVersion?, floor: HybridTimestamp)
    /// The answer to a `get` call: the item or the tombstone that the replica holds under the key; nil if it holds
    /// neither.
    case item(StoredItem?)
    /// The answer to a `put`, `repair`, `promise`, `purge` or `writeTable` call. `stored`: the change is durable.
    /// `superseded`: the replica already held a newer version durably.
    case stored
    /// The answer to a `put` or `repair` call: the write or a newer one is durable, but the replica does not vote yet,
    /// because its disk was lost or may have been rolled back. It may have lost a promise to refuse this write (a
    /// fence), so strong operations do not count it.
    case storedByNonvoter
    case superseded(by: Version)
    /// The answer to a `put` or `repair` call: the replica does not store the write, because it holds a newer version.
    /// A strong write does not count this as an acknowledgement, because the newer item may have been computed by a
    /// conditional write that did not know of this write.
    case overtaken(by: Version)
    /// The replica refuses a write for good, because it has promised a newer conditional write to refuse older ones (a
    /// fence). A request for such a promise gets this answer, too, if its version is too low. The version is the
    /// highest that the replica knows of for the key.
    case fenced(by: Version)
    /// The answer to a `fence` call: from now on the replica refuses all older writes of the key.
    case granted(FenceGrant)
    /// Answers `readTable`.
    case table(TableState?)
    case page(Page)
    /// The answer to a `sums` call: for each partition, in ascending order, the number of items, tombstones and bytes
    /// of one table, and the digest of its rows.
    case sums([PartitionSums])
    /// Answers `readCatalog`.
    case catalog([TableState])
    /// The answer to a `compare` call, which compares all rows that two replicas share: nil when they are in sync, and
    /// otherwise the digest of each shared partition, in ascending order of the partitions.
    case roots([UInt64]?)
    /// The answer to a `leaves` call: the leaf digests of each partition, in the order of the call.
    case leaves([PartitionLeaves])
    /// Answers `list`.
    case rows(LeafList)
    /// The answer to a `change` call: the member has already accepted another cluster record for the next epoch.
    case accepted(ClusterRecord)
    /// The member has promised to accept no next cluster record under a lower ballot than that of the call. The answer
    /// contains the record that the member has accepted before; nil if there is none.
    case promised(Acceptance?)
    /// The member refuses a proposal of the next cluster record, because it has promised the ballot `by` before. The
    /// proposer can try again with a higher ballot.
    case outbid(by: Ballot)
    /// Tells how far the member has copied the partitions that it gets by a change of the members.
    case progress(CopyProgress)

    // Answers that report a failure. A call of any kind may get them.

    /// The call was not executed, because its table is deleted. A newer table of the same name may exist.
    case tableDeleted
    /// The member recovers from the loss of its disk and does not answer reads meanwhile.
    case recovering
    /// The call was not executed, because the caller's deadline had passed before, or because the write is so old that
    /// a tombstone of its key may have been purged already.
    case expired
    /// The call was not executed, because a queue of the replica is full.
    case overloaded
    /// The replica rejects the call, with the reason. Nothing was done.
    case refused(String)
    /// The disk of the replica failed. It is unknown whether a write that the call requested will be durable.
    case failed(String)
}

extension PeerAnswer {
    /// Whether a write may have taken effect, or may still take effect, after a replica gave this answer to it.
    var mayHaveHappened: Bool {
        switch self {
        case .tableDeleted, .recovering, .expired, .overloaded, .refused, .fenced: false
        case .version, .item, .stored, .storedByNonvoter, .superseded, .overtaken, .granted, .table, .page, .sums,
            .catalog, .roots, .leaves, .rows, .accepted, .promised, .outbid, .progress,
            .failed:
            true
        }
    }

    /// Why the call to a replica failed, as text.
    package var explanation: String {
        switch self {
        case .tableDeleted: "the table was deleted"
        case .recovering: "recovering from the loss of its disk"
        case .expired: "the call expired"
        case .overloaded: "overloaded"
        case .refused(let why), .failed(let why): why
        case .accepted(let record): "it has accepted another record for epoch \(record.epoch)"
        case .outbid: "another member is changing the members, too; try again"
        case .fenced: "a newer conditional write is under way"
        case .superseded, .overtaken: "a newer write was first"
        case .storedByNonvoter: "stored, but the replica does not vote yet"
        case .version, .item, .stored, .granted, .table, .page, .sums, .catalog, .roots, .leaves, .rows, .promised,
            .progress:
            "unexpected answer"
        }
    }

    var isSuccess: Bool {
        switch self {
        case .version, .item, .stored, .storedByNonvoter, .superseded, .overtaken, .fenced, .granted, .table, .page,
            .sums, .catalog, .roots, .leaves, .rows, .accepted, .promised, .outbid, .progress:
            true
        case .tableDeleted, .recovering, .expired, .overloaded, .refused, .failed: false
        }
    }
}

/// The version of an item with the checksum of its value, as replicas compare them.
package struct HeldVersion: Equatable, Sendable {
    package let version: Version
    package let isTombstone: Bool
    /// Whether a conditional write stored the item, so that it has a list of the writes that led to it (a lineage).
    package let isConditional: Bool
    package let checksum: UInt64

    package init(version: Version, isTombstone: Bool, isConditional: Bool = false, checksum: UInt64) {
        self.version = version
        self.isTombstone = isTombstone
        self.isConditional = isConditional
        self.checksum = checksum
    }
}

package struct Page: Equatable, Sendable {
    package struct Entry: Equatable, Sendable {
        package let key: ItemKey
        /// The item under one key of a scan page. It may be a tombstone, which hides older versions on other nodes. Its
        /// value is empty when only keys were requested.
        package let item: StoredItem

        package init(key: ItemKey, item: StoredItem) {
            self.key = key
            self.item = item
        }
    }

    package let entries: [Entry]
    /// The key after which the next page of the scan begins; nil when no further keys are in the range.
    package let next: ItemKey?

    package init(entries: [Entry], next: ItemKey?) {
        self.entries = entries
        self.next = next
    }
}

/// A summary of one partition of one table on one replica. Equal summaries mean equal rows.
package struct PartitionSums: Equatable, Sendable {
    package let hash: UInt64
    package let live: UInt64
    package let tombstones: UInt64
    package let bytes: UInt64

    package init(hash: UInt64, live: UInt64, tombstones: UInt64, bytes: UInt64) {
        self.hash = hash
        self.live = live
        self.tombstones = tombstones
        self.bytes = bytes
    }
}
