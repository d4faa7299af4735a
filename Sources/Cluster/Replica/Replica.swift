/// One node as a replica: answers the calls of coordinators on this and other nodes from the local store. Bound to the
/// loop. The completion handler of a call may run before the method that received it returns.
final class Replica {
    let store: any ReplicaStore
    let catalog: DurableCatalog
    /// The rows that were written in the last two seconds. Anti-entropy skips them, because their writes are probably
    /// still on the way to the other replicas. Nil in a cluster of one node, which has no anti-entropy.
    var recentWrites: RecentWrites?
    let fences: StandingFences
    /// The rules that decide which calls this replica may answer now. `ActiveMember` keeps them in memory for as long
    /// as the event loop runs callbacks.
    unowned let policy: any ReplicaPolicy
    private let tracer: any ClusterTracer
    /// The object through which this member agrees with the others on the next cluster record. Set once, before this
    /// replica receives its first call.
    weak var agreement: ChangeAgreement?
    /// Called when this replica refuses a request because a newer conditional write of the key is under way.
    var onFenced: (FenceEvent.Refused) -> Void = { _ in }

    init(
        store: any ReplicaStore, catalog: DurableCatalog, recentWrites: RecentWrites?, fences: StandingFences,
        policy: any ReplicaPolicy, tracer: any ClusterTracer
    ) {
        self.fences = fences
        self.store = store
        self.catalog = catalog
        self.recentWrites = recentWrites
        self.policy = policy
        self.tracer = tracer
    }

    /// Carries out the operation that the member `sender` requests from this replica, and returns the answer.
    func answer(_ call: PeerCall, of sender: MemberIndex, completion: @escaping (PeerAnswer) -> Void) {
        guard call.remainingMilliseconds > 0 else { return completion(.expired) }
        switch call.operation {
        case .version(let table, let key): version(table, key, call.trace, completion: completion)
        case .get(let table, let key):
            read(table, key, call.trace, otherwise: completion) { completion(.item($0)) }
        case .put(let table, let key, let item):
            put(ReplicaWrite(table: table.id, key: key, item: item), in: table, call.trace, completion: completion)
        case .repair(let table, let key, let item):
            put(
                ReplicaWrite(table: table.id, key: key, item: item, isRepair: true), in: table, call.trace,
                completion: completion)
        case .readTable(let name):
            completion(policy.knowsCatalog ? .table(catalog.catalog.state(of: name)) : .recovering)
        case .writeTable(let state): catalog.adopt(state, completion: completion)
        case .page(let request): page(request, completion: completion)
        case .sums(let table) where table.isDeleted: seal(table, completion: completion)
        case .sums(let table): sums(table, completion: completion)
        case .readCatalog: completion(readCatalog())
        case .compare(let digest): completion(compare(digest, with: sender))
        case .leaves(let partitions): leaves(of: partitions, completion: completion)
        case .list(let request): list(request, completion: completion)
        case .promise(let partition, let mark): promise(mark, of: partition, completion: completion)
        case .purge(let partition, let mark): purge(partition, upTo: mark, completion: completion)
        case .change(let change):
            guard let agreement else { return completion(.refused("the members of this node's cluster are fixed")) }
            agreement.answer(change, of: sender, completion: completion)
        case .fence(let table, let key, let request):
            let place = RowPlace(table: table.id, key: key)
            fences.holdOff.admit(request.version, at: place, from: sender) { [self] in
                fence(request, of: key, in: table, call.trace) { [self] answer in
                    if case .fenced = answer { fences.holdOff.ended(request.version, at: place) }
                    completion(answer)
                }
            }
        case .settleFences(let age): completion(settleFences(olderThanMilliseconds: UInt64(age), with: sender))
        }
    }

    private func readCatalog() -> PeerAnswer {
        guard policy.knowsCatalog else { return .recovering }
        let count = catalog.catalog.nameCount
        guard count <= WireLimits.tablesInCatalog else {
            return .refused("the catalog has \(count) table names, more than a message can hold")
        }
        return .catalog(catalog.catalog.allStates)
    }

    private func version(
        _ table: TableState, _ key: ItemKey, _ trace: RequestTrace, completion: @escaping (PeerAnswer) -> Void
    ) {
        read(table, key, trace, otherwise: completion) { [self] item in
            completion(.version(item.map(HeldVersion.init), floor: mark(of: key).promised))
        }
    }

    func mark(of key: ItemKey) -> PurgeMark {
        store.mark(of: KeyPlace(key: key, partitions: policy.partitions).partition)
    }

    private func put(
        _ write: ReplicaWrite, in table: TableState, _ trace: RequestTrace, completion: @escaping (PeerAnswer) -> Void
    ) {
        guard policy.takesWrites else { return completion(.recovering) }
        guard !catalog.isSealed(table.id) else { return completion(.sealed) }
        require(table, otherwise: completion) { [self] in
            let work = tracer.begin(.writeStore(valueBytes: write.item.value.count), parent: trace)
            store.submit(write) { [self] result in
                tracer.end(work, .written(result, store.lastCommit))
                if result == .committed { recentWrites?.note(write.place) }
                completion(answer(result, to: write))
            }
            fences.holdOff.ended(write.item.version, at: write.place)
        }
    }

    /// Ensures that this replica knows a table before an operation uses it: a table that is new to the replica is added
    /// to its catalog first. Then calls `body`; or `fail`, if the table is deleted or its state cannot be stored.
    func require(
        _ table: TableState, otherwise fail: @escaping (PeerAnswer) -> Void, _ body: @escaping () -> Void
    ) {
        switch catalog.catalog.status(of: table) {
        case .live: body()
        case .deleted: fail(.tableDeleted)
        case .unknown:
            // The call names a table that was created while this node was down. The coordinator knows the table from a
            // majority, so this replica adopts it.
            catalog.adopt(table) { [self] answer in
                guard answer == .stored else { return fail(answer) }
                require(table, otherwise: fail, body)
            }
        }
    }

    /// Stores several items of one table, which other replicas or this node's own coordinator have sent together. The
    /// traces of the requests do not show these writes as spans of their own.
    func put(_ writes: [ReplicaWrite], in table: TableState, completion: @escaping ([PeerAnswer]) -> Void) {
        let answerAll = { completion(Array(repeating: $0, count: writes.count)) }
        guard policy.takesWrites else { return answerAll(.recovering) }
        guard !catalog.isSealed(table.id) else { return answerAll(.sealed) }
        require(table, otherwise: answerAll) { [self] in
            store.submit(writes) { [self] results in
                if let recentWrites {
                    for (write, result) in zip(writes, results) where result == .committed {
                        recentWrites.note(write.place)
                    }
                }
                completion(zip(results, writes).map { answer($0, to: $1) })
            }
            for write in writes { fences.holdOff.ended(write.item.version, at: write.place) }
        }
    }

    /// Returns the answer to a write. A replica that does not vote yet says so in its answer, and a strong write does
    /// not count it as an acknowledgement: the disk that the replica has lost may have had a fence, a promise to a
    /// newer conditional write to refuse this one.
    ///
    /// [Otherwise: A's disk is lost with the fence of a conditional write, and the new A holds a newer item. A plain
    /// write below the fence reaches A and C, and A acknowledges it as superseded. The conditional write arrives, and
    /// hides it.]
    private func answer(_ result: WriteResult, to write: ReplicaWrite) -> PeerAnswer {
        if case .fenced = result { onFenced(write.isRepair ? .copy : .put) }
        return switch result {
        // The replica has purged tombstones that are newer than this put, so it counts the key as deleted and does not
        // store the put. Its answer does not count as an acknowledgement.
        case .superseded(let version) where version.isPurgeMark && !write.item.isTombstone: .superseded(by: version)
        case .committed, .superseded(by: write.item.version): policy.votes ? .stored : .storedByNonvoter
        case .superseded(let version): policy.votes ? .superseded(by: version) : .storedByNonvoter
        default: PeerAnswer(result)
        }
    }

    /// Reads an item. For an unknown table the result is nil: this replica certainly holds no item of it.
    private func read(
        _ table: TableState, _ key: ItemKey, _ trace: RequestTrace, otherwise fail: @escaping (PeerAnswer) -> Void,
        completion: @escaping (StoredItem?) -> Void
    ) {
        guard policy.votes else { return fail(.recovering) }
        switch catalog.catalog.status(of: table) {
        case .deleted: return fail(.tableDeleted)
        case .unknown: return completion(nil)
        case .live: readRow(table.id, key, trace, otherwise: fail, completion: completion)
        }
    }

    /// Reads the item under a key of an existing table, even while this replica does not vote. If the replica has no
    /// row for the key, because its tombstone has perhaps been purged, the result is a tombstone.
    func readRow(
        _ id: TableID, _ key: ItemKey, _ trace: RequestTrace, otherwise fail: @escaping (PeerAnswer) -> Void,
        completion: @escaping (StoredItem?) -> Void
    ) {
        let work = tracer.begin(.readStore, parent: trace)
        let peek = store.peek(id, key)
        if peek != .needsDisk { tracer.end(work, ClusterWorkEnd(peek)) }
        switch peek {
        case .found(let item): completion(item)
        case .absent: completion(deletion(of: key))
        case .failed(let error) where error.isDamage && PlantedFault.damageCountsAsAbsent.isPlanted: completion(nil)
        case .failed(let error): fail(PeerAnswer(error))
        case .needsDisk:
            store.fetch(id, key) { [self] result in
                tracer.end(work, ClusterWorkEnd(result))
                switch result {
                case .success(let item): completion(item ?? deletion(of: key))
                case .failure(let error) where error.isDamage && PlantedFault.damageCountsAsAbsent.isPlanted:
                    completion(nil)
                case .failure(let error): fail(PeerAnswer(error))
                }
            }
        }
    }

    /// The tombstone that this replica reports for a key without a row, because the key's own tombstone may have been
    /// purged. Nil while no tombstone of the partition has ever been purged.
    private func deletion(of key: ItemKey) -> StoredItem? { mark(of: key).deletion }

    private func page(_ request: PageRequest, completion: @escaping (PeerAnswer) -> Void) {
        guard policy.votes else { return completion(.recovering) }
        switch catalog.catalog.status(of: request.table) {
        case .deleted: return completion(.tableDeleted)
        case .unknown: return completion(.page(Page(entries: [], next: nil)))
        case .live: break
        }
        store.page(request) { result in
            switch result {
            case .success(let page): completion(.page(page))
            case .failure(let error): completion(PeerAnswer(error))
            }
        }
    }

    private func sums(_ table: TableState, completion: @escaping (PeerAnswer) -> Void) {
        guard policy.votes else { return completion(.recovering) }
        guard catalog.catalog.status(of: table) != .deleted else { return completion(.tableDeleted) }
        completion(.sums(store.sums(table.id)))
    }

    /// Answers how many items of a table this replica holds, when a client wants to delete the table if it is empty. If
    /// there are none, the replica refuses writes to the table from now on, so that the answer stays true until the
    /// table is deleted.
    private func seal(_ table: TableState, completion: @escaping (PeerAnswer) -> Void) {
        guard policy.votes else { return completion(.recovering) }
        if let known = catalog.catalog.state(of: table.name), known.generation >= table.generation,
            known.isDeleted || known.generation > table.generation {
            return completion(.tableDeleted)
        }
        catalog.seal(table.id)
        // The number of items is correct only if it includes all writes that were accepted before the table began to
        // refuse writes. The store carries out its commands in order, so this is certain once it has carried out this
        // empty command.
        store.submit(forgetting: []) { [self] result in
            let sums = store.sums(table.id)
            if result != .committed || sums.contains(where: { $0.live > 0 }) { catalog.unseal(table.id) }
            completion(result == .committed ? .sums(sums) : PeerAnswer(result))
        }
    }
}
