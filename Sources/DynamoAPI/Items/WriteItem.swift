/// A PutItem, UpdateItem or DeleteItem.
final class WriteItem: DynamoRequest {
    enum Change {
        case put(json: [UInt8])
        case update(AttributeUpdate)
        case delete
    }

    enum Returned: String, CaseIterable {
        case allNew = "ALL_NEW"
        case updatedOld = "UPDATED_OLD"
        case allOld = "ALL_OLD"
        case nothing = "NONE"
        case updatedNew = "UPDATED_NEW"
    }

    struct Answer: Sendable {
        /// The text of `Attributes`.
        var values: [UInt8]?
        let capacity: ConsumedCapacity?
    }

    private let name: TableName
    /// The item of a put, and otherwise the key.
    private let attributes: AttributeMap
    private let condition: AttributeCondition?
    private let returnsItemOnFailure: Bool
    private let collectionMetrics: CollectionMetrics
    let change: Change
    let returned: Returned
    let detail: ConsumedCapacity.Detail

    init(_ operation: DynamoOperation, _ given: Parameters) throws(DynamoError) {
        (name, detail) = (try given.table(), try ConsumedCapacity.Detail(given))
        (returned, collectionMetrics) = (try given.choice("ReturnValues") ?? .nothing, try CollectionMetrics(given))
        let onFailure: Returned = try given.choice("ReturnValuesOnConditionCheckFailure") ?? .nothing
        for wanted in [onFailure, operation == .updateItem ? .nothing : returned] where wanted != .nothing {
            guard wanted == .allOld else { throw .invalid("Return values set to invalid value") }
        }
        returnsItemOnFailure = onFailure == .allOld
        attributes = try given.required(operation == .putItem ? "Item" : "Key", given.attributes)
        let expressions = try Expressions(given)
        if operation == .updateItem {
            change = .update(try expressions.update())
        } else {
            change = operation == .putItem ? .put(json: attributes.json) : .delete
        }
        condition = try expressions.condition("ConditionExpression", or: "Expected")
        try expressions.finish()
    }

    var tables: [TableName] { [name] }

    func run(_ call: DynamoCall) throws(DynamoError) {
        try call.table(name) { [self] table throws(DynamoError) in
            call.details.key = table.schema.text(ofKeyIn: attributes)
            try collectionMetrics.check(table)
            let bytes = call.exchange.body.count
            guard bytes > DynamoLimits.sharedLoopBytes else { return start(try key(in: table), table, call) }
            call.compute(bytes: bytes) { [self] in
                Result { () throws(DynamoError) in try key(in: table) }
            } then: { [self] in
                do throws(DynamoError) { start(try $0.get(), table, call) } catch { call.fail(error) }
            }
        }
    }

    private func start(_ key: ItemKey, _ table: DynamoTable, _ call: DynamoCall) {
        call.details.item = (table.state, key)
        WriteRun(self, key, table, call).start(identity: call.identity)
    }

    private func key(in table: DynamoTable) throws(DynamoError) -> ItemKey {
        if case .put = change { return try table.key(of: attributes) }
        let key = try table.schema.key(attributes)
        if case .update(let update) = change,
            let name = update.paths.attributes.first(where: { attributes[$0] != nil })
        {
            throw .invalidValue("Cannot update attribute \(name.shown). This attribute is part of the key")
        }
        return key
    }

    /// Whether the stored item must be parsed.
    var readsItem: Bool {
        if case .update = change { true } else { condition != nil || detail != .nothing }
    }

    /// Returns what becomes of the present item. Throws if the condition is false, or the update does not fit.
    func decide(on stored: StoredItem?, in table: DynamoTable) throws(DynamoError) -> (ItemChange.Decision, Answer) {
        let old = readsItem ? try stored?.attributes() : nil
        guard condition?.holds(for: old ?? AttributeMap()) ?? true else {
            var error = DynamoError(.conditionFailed, "The conditional request failed")
            if returnsItemOnFailure { error.item = stored?.value }
            throw error
        }
        let (decision, new) = try apply(to: old, exists: stored != nil, in: table)
        var answer = answer(old: old, new: new, in: table)
        if returned == .allOld { answer.values = stored?.value }
        if returned == .allNew, case .put(let json) = decision { answer.values = json }
        return (decision, answer)
    }

    /// Returns the answer to a retry, if the first attempt has left `stored`.
    func repeatedAnswer(_ stored: StoredItem?, in table: DynamoTable) throws(DynamoError) -> Answer {
        let isParsed = returned == .updatedNew || detail != .nothing
        var answer = answer(old: nil, new: isParsed ? try stored?.attributes() : nil, in: table)
        if returned == .allNew { answer.values = stored?.value }
        return answer
    }

    private func apply(
        to old: AttributeMap?, exists: Bool, in table: DynamoTable
    ) throws(DynamoError) -> (ItemChange.Decision, new: AttributeMap?) {
        switch change {
        case .put(let json): return (.put(json), attributes)
        case .delete: return (exists ? .delete : .nothing, nil)
        case .update(let update) where !exists && update.onlyRemoves: return (.nothing, nil)
        case .update(let update):
            let new = try update.applied(to: old ?? attributes)
            for index in table.indexes { try index.check(new, updating: old ?? AttributeMap()) }
            return (.put(new.json), new)
        }
    }

    private func answer(old: AttributeMap?, new: AttributeMap?, in table: DynamoTable) -> Answer {
        var capacity = ConsumedCapacity(detail, of: table)
        capacity?.addWrite(from: old, to: new)
        let part: AttributeMap? =
            switch (returned, change) {
            case (.updatedOld, .update(let update)): old.map(update.paths.project)
            case (.updatedNew, .update(let update)): new.map(update.paths.project)
            default: nil
            }
        return Answer(values: part?.entries.isEmpty == false ? part?.json : nil, capacity: capacity)
    }
}
