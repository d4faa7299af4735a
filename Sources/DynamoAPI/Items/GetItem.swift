/// Reads one item. Every read is strong. [An eventual one shows a lock as owned by a client whose conditional write was
/// refused. DynamoDB may be stale, but never shows that.]
struct GetItem: DynamoRequest {
    let name: TableName
    let key: AttributeMap
    private let view: ItemView
    private let detail: ConsumedCapacity.Detail

    /// `shared` is the detail of the transaction, if the read is part of one.
    init(_ given: Parameters, inTransactionWith shared: ConsumedCapacity.Detail? = nil) throws(DynamoError) {
        name = try given.table()
        detail = if let shared { shared } else { try ConsumedCapacity.Detail(given) }
        key = try given.required("Key", given.attributes)
        view = try ItemView(given, isConsistent: shared != nil)
    }

    /// The read as an action of a transaction.
    func rule(in table: DynamoTable, loopBytes: Int) -> ItemRule<Result<WriteItem.Answer, DynamoError>> {
        ItemRule(loopBytes: loopBytes) { item in
            let answer = Result { () throws(DynamoError) in
                var capacity = ConsumedCapacity(detail, of: table)
                let text = try view.text(of: item, &capacity)
                let bytes = try item?.attributes().sizeBytes ?? 0
                return WriteItem.Answer(values: text, capacity: capacity, itemBytes: bytes)
            }
            return (.nothing, answer)
        }
    }

    var tables: [TableName] { [name] }

    func run(_ call: DynamoCall) throws(DynamoError) {
        try call.table(name) { table throws(DynamoError) in
            call.details.key = table.schema.text(ofKeyIn: key)
            let stored = try table.schema.key(key)
            call.details.item = (table.state, stored)
            call.items.get(stored, in: table.state, .strong, for: call.exchange) { result in
                switch result {
                case .success(let item): answer(item, of: table, call)
                case .failure(.noItem): answer(nil, of: table, call)
                case .failure(let error): call.fail(error)
                }
            }
        }
    }

    private func answer(_ item: StoredItem?, of table: DynamoTable, _ call: DynamoCall) {
        guard view.isProjected || detail != .nothing else {
            return call.answer { if let item { $0.member("Item", json: item.value) } }
        }
        call.answer(parsing: item?.value.count ?? 0) { json throws(DynamoError) in
            var capacity = ConsumedCapacity(detail, of: table)
            if let text = try view.text(of: item, &capacity) { json.member("Item", json: text) }
            json.capacity(capacity)
        }
    }
}

/// How GetItem and BatchGetItem show an item.
struct ItemView: Sendable {
    private let projection: PathTree?
    private let isConsistent: Bool

    init(_ given: Parameters, isConsistent: Bool = false) throws(DynamoError) {
        let expressions = try Expressions(given)
        projection = try expressions.projection()
        self.isConsistent = try given.flag("ConsistentRead") ?? isConsistent
        try expressions.finish()
    }

    var isProjected: Bool { projection != nil }

    /// Usually the stored text is the answer, and is not parsed.
    func text(of stored: StoredItem?, _ capacity: inout ConsumedCapacity?) throws(DynamoError) -> [UInt8]? {
        guard projection != nil || capacity != nil else { return stored?.value }
        let item = try stored?.attributes()
        capacity?.addRead(bytes: item?.sizeBytes ?? 0, isConsistent: isConsistent)
        return item.flatMap { projection?.project($0).json } ?? stored?.value
    }
}

extension StoredItem {
    func attributes() throws(DynamoError) -> AttributeMap {
        do {
            return try AttributeMap(json: value[...])
        } catch {
            throw DynamoError(.unknownOutcome, "A stored item is not typed JSON: " + error.message)
        }
    }
}
