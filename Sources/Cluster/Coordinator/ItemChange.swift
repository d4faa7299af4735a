/// A change that is computed from the item's current state, such as an increment, or a put that depends on the item's
/// version. No other write of the item takes effect between that state and the change.
package struct ItemChange {
    package enum Decision: Equatable, Sendable {
        case put([UInt8])
        case delete
        /// The item stays as it is, because a condition of the request is false or there is nothing to change.
        case nothing
    }

    /// Computes the change from the current item, which is nil if the key has none. Called on the event loop, and again
    /// if another write came first.
    package let decide: (StoredItem?) -> Decision
    package let identity: OperationIdentity
    /// How many milliseconds the client's request waited in the kernel before this node read it. Meanwhile the client
    /// has perhaps repeated it at another node. Nil if the request has no idempotency key, because then its client
    /// never repeats it.
    let millisecondsUnread: UInt64?

    package init(
        identity: OperationIdentity, millisecondsUnread: UInt64? = nil, decide: @escaping (StoredItem?) -> Decision
    ) {
        self.identity = identity
        self.millisecondsUnread = millisecondsUnread
        self.decide = decide
    }
}

/// Finds out whether a client's request to change an item has taken effect already, because the client sent it before,
/// to this or another node.
struct EarlierRequest {
    enum Finding: Equatable {
        /// The request has not taken effect before, so the change is still to be made.
        case none
        /// The request took effect before, and wrote the item with this version.
        case effective(Version)
        /// The client has used the idempotency key for another request before, which took effect.
        case otherRequest
        /// Nobody knows whether the request took effect: its client has had the time to repeat it at another node, and
        /// the item's list of recent changes no longer shows all changes since the request arrived.
        case forgotten
    }

    private let change: ItemChange
    private let time: ClusterTime
    /// When the request arrived at this machine, in milliseconds of cluster time; nil if its client never repeats it.
    private let arrivedAt: UInt64?

    /// Must be called when the operation that carries out the change begins, because the time at which the request
    /// arrived is computed from the present time.
    init(_ change: ItemChange, _ time: ClusterTime) {
        self.change = change
        self.time = time
        arrivedAt = change.millisecondsUnread.map { time.milliseconds.subtractingToZero($0) }
    }

    /// Looks for the request in the lineage of the item, which lists its last 32 changes. If the request has waited
    /// long and the list does not reach back to its arrival, the result is unknown and the request is not executed.
    /// [Otherwise: a client sends an increment to a frozen node, gets no answer, and repeats it at another node. After
    /// 32 further changes, the lineage does not show the increment any more. The frozen node continues, reads the
    /// request, and increments the item once more.]
    func find(in item: StoredItem?) -> Finding {
        if let step = item?.lineage?.steps.last(where: { $0.identity.hash == change.identity.hash }) {
            return step.identity == change.identity ? .effective(step.version) : .otherRequest
        }
        guard let item, let arrivedAt, !PlantedFault.lateRequestExecuted.isPlanted else { return .none }
        // A node that was frozen may be wrong about the time. So it executes no request that it has read late if the
        // item's list of recent changes is full, whatever times the list shows.
        let wasReadLate = change.millisecondsUnread ?? 0 >= FenceLimits.repetitionMilliseconds
        if wasReadLate, item.lineage?.isCut == true { return .forgotten }
        guard time.milliseconds.subtractingToZero(arrivedAt) >= FenceLimits.repetitionMilliseconds else { return .none }
        return item.remembersRequestsSince.milliseconds > arrivedAt ? .forgotten : .none
    }
}

extension Coordinator {
    package enum ChangeAnswer: Equatable, Sendable {
        /// The change has taken effect, and this is its result; a tombstone after a delete. If the change was computed
        /// several times, it is the result that took effect, which need not be the last one.
        case written(StoredItem)
        /// Nothing was written, because the requested change leaves the item as it is. Contains the item; nil if there
        /// is none.
        case unchanged(StoredItem?)
        /// The client has repeated a request that had taken effect already, with this version. `current` is the item as
        /// it is now; nil if there is none.
        case repeated(Version, current: StoredItem?)
        /// Another request has used the same idempotency key for this item. Nothing was written.
        case otherRequest
        case noTable
        /// This cluster does not support changes that depend on the current item, for the given reason. Nothing was
        /// written.
        case unsupported(String)
        case unavailable(Unavailable)
    }
}
