internal import Base
internal import Document

/// A TransactWriteItems or TransactGetItems.
struct Transact: DynamoRequest {
    enum Action {
        case get(GetItem)
        case write(WriteItem)
    }

    private typealias Outcome = ItemService.Transacted<WriteItem.Answer, DynamoError>

    private static let tokenLengths: ClosedRange<Int> = 1...36
    private static let tooLarge: DynamoError = .invalid("Transaction request cannot be larger than 4 MB")

    private let actions: [Action]
    private let writes: Bool
    private var token: ItemService.RequestToken?
    private var collectionMetrics: CollectionMetrics = .nothing

    init(reading given: Parameters) throws(DynamoError) {
        let detail = try ConsumedCapacity.Detail(given)
        writes = false
        actions = try Self.actions(given) { item throws(DynamoError) in
            let get = try item.object("Get") { get throws(DynamoError) in try GetItem(get, inTransactionWith: detail) }
            return .get(try item.required("Get", is: get))
        }
    }

    init(writing given: Parameters) throws(DynamoError) {
        let wishes = try WriteItem.Wishes(given)
        writes = true
        collectionMetrics = wishes.collectionMetrics
        actions = try Self.actions(given) { item throws(DynamoError) in .write(try Self.write(item, wishes)) }
        let bytes = actions.map { if case .write(let write) = $0 { write.givenBytes } else { 0 } }
        guard bytes.reduce(0, +) <= TransactionLimits.valueBytes else { throw Self.tooLarge }
        guard let text = try given.text("ClientRequestToken") else { return }
        try given.check("ClientRequestToken", "length", text.count, in: Self.tokenLengths, shown: text.shown)
        token = ItemService.RequestToken(Array(text), requestHash: hash(ofJSON: given["TransactItems"] ?? []))
    }

    private static func actions(
        _ given: Parameters, _ parse: (Parameters) throws(DynamoError) -> Action
    ) throws(DynamoError) -> [Action] {
        let actions = try given.objects("TransactItems", count: 1...TransactionLimits.items, parse)
        return try given.required("TransactItems", is: actions)
    }

    private static func write(_ item: Parameters, _ wishes: WriteItem.Wishes) throws(DynamoError) -> WriteItem {
        let kinds: [(name: StaticString, kind: WriteItem.Kind)] = [
            ("ConditionCheck", .check), ("Put", .put), ("Update", .update), ("Delete", .delete),
        ]
        let present = kinds.filter { item.has($0.name) }
        guard present.count == 1, let (name, kind) = present.first else {
            throw .invalid("TransactItems can only contain one of Check, Put, Update or Delete")
        }
        let write = try item.object(name) { given throws(DynamoError) in
            if kind == .check { _ = try given.required("ConditionExpression", given.text) }
            if kind == .update { _ = try given.required("UpdateExpression", given.text) }
            return try WriteItem(kind, given, inTransactionWith: wishes)
        }
        return try item.required(name, is: write)
    }

    var tables: [TableName] { actions.map(\.table) }

    func run(_ call: DynamoCall) throws(DynamoError) {
        try call.tables(tables) { found throws(DynamoError) in
            for table in found { try collectionMetrics.check(table) }
            call.compute(bytes: call.exchange.body.count) {
                zip(actions, found).map { action, table in
                    Result { () throws(DynamoError) in try action.key(in: table) }
                }
            } then: { keys in
                do throws(DynamoError) { try start(keys, in: found, call) } catch { call.fail(error) }
            }
        }
    }

    private func start(
        _ keys: [Result<ItemKey, DynamoError>], in tables: [DynamoTable], _ call: DynamoCall
    ) throws(DynamoError) {
        guard keys.allSatisfy({ $0.error == nil }) else { throw .cancelled(keys.map(\.error)) }
        // The actions share the time that the event loop spends on one write.
        let loopBytes = (DynamoLimits.sharedLoopBytes - call.exchange.body.count) / actions.count
        let steps = try actions.indices.map { index throws(DynamoError) in
            actions[index].step(on: try keys[index].get(), in: tables[index], loopBytes: loopBytes)
        }
        guard Set(steps.map(\.item.place)).count == steps.count else {
            throw .invalid("Transaction request cannot include multiple operations on one item")
        }
        let token = token?.within(tablePrefix: call.exchange.context.client?.tablePrefix)
        call.items.transact(steps, token: token, trace: call.exchange.trace) { result in
            guard call.exchange.isOpen else { return }
            call.details.noteTransaction(on: steps.map(\.item), result)
            switch result {
            case .success(let outcome): answer(outcome, call)
            case .failure(let error): fail(error, call)
            }
        }
    }

    private func answer(_ outcome: Outcome, _ call: DynamoCall) {
        switch outcome {
        case .cancelled(let verdicts): call.fail(.cancelled(verdicts.map(\.error)))
        case .repeated: call.answer { _ in }
        case .succeeded(let results):
            call.answer { json in
                json.capacities(ConsumedCapacity.ofTransaction(results.map(\.value.capacity), writes: writes))
                guard !writes else { return }
                json.array("Responses", results) { json, result in
                    json.object { if let item = result.value.values { $0.member("Item", json: item) } }
                }
            }
        }
    }

    private func fail(_ error: ItemError, _ call: DynamoCall) {
        switch error {
        case .transactionTooLarge: call.fail(Self.tooLarge)
        case .idempotencyKeyReused:
            call.fail(DynamoError(.tokenMismatch, "The ClientRequestToken was already used for another request"))
        case .transactionConflict(let positions, let failure):
            call.exchange.context.note(Failure(error))
            guard failure.outcome == .notApplied else {
                return call.fail(
                    DynamoError(.transactionInProgress, "The transaction with this token may be in progress"))
            }
            let conflict = DynamoError(.transactionConflict, "Transaction is ongoing for the item")
            call.fail(.cancelled(actions.indices.map { positions.contains($0) || positions.isEmpty ? conflict : nil }))
        default: call.fail(error)
        }
    }
}

extension Transact.Action {
    fileprivate var table: TableName {
        switch self {
        case .get(let get): get.name
        case .write(let write): write.name
        }
    }

    fileprivate func key(in table: DynamoTable) throws(DynamoError) -> ItemKey {
        switch self {
        case .get(let get): try table.schema.key(get.key)
        case .write(let write): try write.key(in: table)
        }
    }

    fileprivate func step(
        on key: ItemKey, in table: DynamoTable, loopBytes: Int
    ) -> ItemAction<WriteItem.Answer, DynamoError> {
        let item = CommitRecord.Item(key, in: table.state)
        switch self {
        case .get(let get): return ItemAction(item, get.rule(in: table, loopBytes: loopBytes), writingWith: nil)
        case .write(let write):
            let lifetime: Lifetime? = if case .check = write.change { nil } else { .kept }
            return ItemAction(item, write.rule(in: table, loopBytes: loopBytes), writingWith: lifetime)
        }
    }
}

extension Result {
    fileprivate var error: Failure? { if case .failure(let error) = self { error } else { nil } }
}
