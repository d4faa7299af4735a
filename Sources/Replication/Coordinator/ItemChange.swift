/// An atomic read-modify-write of one item, such as an increment, or a put that requires a certain version. No other
/// write of the item takes effect between the read and the write.
package struct ItemChange {
    package enum Decision: Equatable, Sendable {
        case put([UInt8])
        case delete
        /// The item stays as it is, because a condition of the request is false or there is nothing to change.
        case nothing
    }

    /// Decides what a read-modify-write request writes, if anything, given the current item (nil if the key has none).
    /// It is called on the event loop, and called again if a concurrent write changes the item first.
    package let decide: (StoredItem?) -> Decision
    package let identity: OperationIdentity
    /// How many milliseconds the client's request waited in the kernel before this node read it. Meanwhile the client
    /// has perhaps repeated it at another node. Nil if the request has no idempotency key, because then its client
    /// never repeats it.
    let millisecondsUnread: UInt64?
    let lifetime: Lifetime
    /// Set if `decide` would take long for a large item.
    package var preparation: (any DecisionPreparation)?

    package init(
        identity: OperationIdentity, millisecondsUnread: UInt64? = nil, lifetime: Lifetime = .kept,
        decide: @escaping (StoredItem?) -> Decision
    ) {
        self.lifetime = lifetime
        self.identity = identity
        self.millisecondsUnread = millisecondsUnread
        self.decide = decide
    }

    /// Returns the row that a decision stores in place of `base`; nil if its expiry cannot be told.
    func result(
        of decision: Decision, as version: Version, on base: StoredItem?, in table: TableState, _ receipts: Receipts,
        _ time: ClusterTime
    ) -> StoredItem? {
        let step = Lineage.Step(version: version, identity: identity)
        let lineage = Lineage(adding: step, to: base, keeping: receipts.isMissing)
        guard case .put(let value) = decision else {
            return StoredItem(version: version, isTombstone: true, value: [], lineage: lineage)
        }
        return time.expiry(after: lifetime, in: table, replacing: base).map {
            StoredItem(version: version, isTombstone: false, value: value, lineage: lineage, expiry: $0)
        }
    }
}

/// Makes a decision ahead of time, away from the event loop.
package protocol DecisionPreparation: AnyObject {
    /// Whether `ItemChange.decide` is quick for this item.
    func isReady(for item: StoredItem?) -> Bool
    func prepare(for item: StoredItem?, completion: @escaping () -> Void)
}

/// Finds out whether a client's request to change an item has taken effect already, because the client sent it before,
/// to this or another node.
struct EarlierRequest {
    enum Finding: Equatable {
        /// No earlier attempt of the client's request has taken effect, so the item still has to be changed.
        case none
        /// An earlier attempt of the same client request has already taken effect. The associated value is the item
        /// version that the attempt wrote.
        case effective(Version)
        /// The client has used the idempotency key for another request before, which took effect.
        case otherRequest
        /// It is unknown whether the request was executed already. The client may have retried it at another node, and
        /// the item has changed so often since that its list of recent changes might no longer show that retry.
        case forgotten
    }

    private let change: ItemChange
    private let time: ClusterTime
    /// The time at which the request arrived at this machine, in milliseconds by the median of the members' clocks. It
    /// is nil if the request has no idempotency key, because only the detection of retries needs it.
    private let arrivedAt: UInt64?

    /// Creates the check for whether a client's request was executed already. It must be created as soon as the node
    /// starts on the request, because it computes the request's arrival time from the current time.
    init(_ change: ItemChange, _ time: ClusterTime) {
        self.change = change
        self.time = time
        arrivedAt = change.millisecondsUnread.map { time.milliseconds.subtractingToZero($0) }
    }

    /// Checks whether a client's request was executed before, by looking for it in the list of the item's last 32
    /// changes. Returns `forgotten` if the request has waited so long that a retry of it may have been executed and
    /// dropped from that list. The request must then be refused. [Otherwise: a client sends an increment to a frozen
    /// node, gets no answer, and retries at another node. 32 further changes push the increment out of the list. The
    /// frozen node resumes, reads the request, and increments the item once more.]
    func find(in item: StoredItem?, or receipt: Lineage.Step? = nil) -> Finding {
        if let step = item?.lineage?.steps.last(where: { $0.identity.hash == change.identity.hash }) ?? receipt {
            return step.identity == change.identity ? .effective(step.version) : .otherRequest
        }
        guard let item, let arrivedAt, !PlantedFault.lateRequestExecuted.isPlanted else { return .none }
        // If the request waited long in the socket, the client may have retried it at another node. Each item lists its
        // last 32 writes to detect such duplicates. If the list has overflowed, the retry may be missing from it, so
        // the request is refused. Comparing timestamps would not be safe, because this node's time may be wrong after a
        // pause of its process.
        let wasReadLate = change.millisecondsUnread ?? 0 >= FenceLimits.repetitionMilliseconds
        if wasReadLate, item.lineage?.isCut == true { return .forgotten }
        guard time.milliseconds.subtractingToZero(arrivedAt) >= FenceLimits.repetitionMilliseconds else { return .none }
        return item.remembersRequestsSince.milliseconds > arrivedAt ? .forgotten : .none
    }
}

extension Coordinator {
    package enum ChangeAnswer: Equatable, Sendable {
        /// The conditional write has taken effect. Contains the item that it stored, or a tombstone after a delete. If
        /// the coordinator retried the write, this is the item of the attempt that took effect, which need not be the
        /// last attempt. `replaced` is the item from which that attempt was computed.
        case written(StoredItem, replaced: StoredItem? = nil)
        /// Nothing was written, because the requested change leaves the item as it is. Contains the item; nil if there
        /// is none.
        case unchanged(StoredItem?)
        /// The request is a retry of a write that has already taken effect. The `Version` is the one that the original
        /// write created. `current` is the item as it is now; nil if there is none.
        case repeated(Version, current: StoredItem?)
        /// The idempotency key was already used on this item by a request with different content. Nothing was written.
        case otherRequest
        case noTable
        /// This cluster does not support conditional writes, patches or increments. The string gives the reason.
        /// Nothing was written.
        case unsupported(String)
        case unavailable(Unavailable)
    }
}
