/// A read-modify-write of one item in a single-node cluster. The result is stored only if the item has not changed
/// since it was read (compare-and-swap). Otherwise the result is computed again from the new item.
final class LocalChange: Operation, QueuedChange {
    private let change: ItemChange
    private let earlier: EarlierRequest
    private let receipts: Receipts
    private let replicas: ReplicaSet
    private let context: OperationContext
    private var completion: ((Coordinator.ChangeAnswer) -> Void)?
    /// Whether this operation is at the head of the queue of operations that change the same item. If so, it must start
    /// the next operation in the queue when it ends.
    private var holdsKey = false
    /// Whether the item's new value was submitted to the local store and has not been rejected. If so, the value may
    /// still be written after this operation has timed out.
    private var mayTakeEffect = false

    init(
        _ change: ItemChange, _ replicas: ReplicaSet, _ context: OperationContext,
        completion: @escaping (Coordinator.ChangeAnswer) -> Void
    ) {
        self.change = change
        earlier = EarlierRequest(change, context.services.time)
        receipts = Receipts(for: change.identity, at: replicas.place, context)
        self.replicas = replicas
        self.context = context
        self.completion = completion
    }

    var isFinished: Bool { completion == nil }

    func start() {
        if context.services.store.isOverloaded { return fail(.overloaded) }
        if !context.services.keyQueue.enter(self, at: replicas.place) { fail(.contended) }
    }

    /// Begins this read-modify-write operation by reading the item. Called when all earlier operations in the item's
    /// queue have ended.
    func begin() {
        holdsKey = true
        read()
    }

    func expire(afterMilliseconds timeout: UInt64) { fail(.timedOut(afterMilliseconds: timeout)) }

    func membersChanged() { fail(.tooFewReplicas(last: "the members of the cluster have just changed")) }

    private func read() {
        let store = context.services.store
        switch store.peek(replicas.tableID, replicas.key) {
        case .found(let item): consider(item)
        case .absent: compute(from: nil)
        case .failed(let error): fail(after: PeerAnswer(error))
        case .needsDisk:
            store.fetch(replicas.tableID, replicas.key) { [self] result in
                guard !isFinished else { return }
                switch result {
                case .success(let item): consider(item)
                case .failure(let error): fail(after: PeerAnswer(error))
                }
            }
        }
    }

    private func consider(_ base: StoredItem?) {
        guard let due = base?.live, context.services.time.hasPassed(due.expiry) else {
            return receipts.search(before: base) { [self] failure in
                if let failure { fail(failure) } else { compute(from: base) }
            }
        }
        // The tombstone is stored first, so that the item does not return if the clock is set back.
        context.services.store.submit(ReplicaWrite(expiring: due, at: replicas.place)) { [self] result in
            guard !isFinished else { return }
            switch result {
            case .committed, .superseded: read()
            default: fail(after: PeerAnswer(result))
            }
        }
    }

    private func compute(from base: StoredItem?) {
        let item = base.flatMap { $0.isTombstone ? nil : $0 }
        switch earlier.find(in: base, or: receipts.found) {
        case .none: break
        case .effective(let version): return finish(.repeated(version, current: item))
        case .otherRequest: return finish(.otherRequest)
        case .forgotten: return fail(.contended)
        }
        let decision = change.decide(item)
        guard decision != .nothing else { return finish(.unchanged(item)) }
        receipts.store(of: base) { [self] failure in
            if let failure { return fail(failure) }
            let result = change.result(
                of: decision, as: version(above: base), on: base, in: replicas.table, receipts, context.services.time)
            if let result { write(result, replacing: base) } else { fail(.uncertainTime) }
        }
    }

    private func version(above base: StoredItem?) -> Version {
        let services = context.services
        let promised = services.store.mark(of: replicas.partition).promised
        let floors = [base?.version.clock, services.stamper.ownFloor, promised]
        return services.stamper.stamp(above: floors.compactMap(\.self).max())
    }

    /// Submits the result of the conditional write to the store at the end of the loop iteration. Unconditional writes
    /// are submitted at the same point, so the store receives all writes of the item in the order of their versions.
    private func write(_ item: StoredItem, replacing base: StoredItem?) {
        mayTakeEffect = true
        let write = ReplicaWrite(
            table: replicas.tableID, key: replicas.key, item: item, replaces: base?.version ?? .zero)
        context.enqueue { [self] in
            if context.services.tables.isSealed(replicas.tableID) {
                mayTakeEffect = false
                if !isFinished { fail(after: .sealed) }
                return
            }
            context.services.store.submit(write) { [self] result in
                guard !isFinished else { return }
                mayTakeEffect = if case .failed = result { true } else { false }
                switch result {
                case .committed: finish(.written(item, replaced: base?.live))
                case .superseded, .overtaken, .fenced: read()
                default: fail(after: PeerAnswer(result))
                }
            }
        }
    }

    private func fail(after answer: PeerAnswer) {
        if answer == .tableDeleted { finish(.noTable) } else { fail(replicas.tooFewReplicas(answer.explanation)) }
    }

    private func fail(_ reason: Unavailable.Reason) {
        context.observer.noted(.quorumFailed(.strong, isWrite: true))
        let outcome: Unavailable.Outcome = mayTakeEffect ? .unknown : .notApplied
        finish(.unavailable(Unavailable(reason: reason, acks: 0, required: 1, outcome: outcome)))
    }

    private func finish(_ answer: Coordinator.ChangeAnswer) {
        guard let completion = completion.take() else { preconditionFailure("a change was answered twice") }
        receipts.cancel()
        if holdsKey { context.services.keyQueue.leave(replicas.place) }
        context.end(ClusterWorkEnd(answer))
        context.scheduler.complete { completion(answer) }
    }
}
