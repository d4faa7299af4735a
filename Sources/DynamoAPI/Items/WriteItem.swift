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
            let key = try key(in: table)
            call.details.item = (table.state, key)
            WriteRun(self, key, table, call).start(identity: call.identity)
        }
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

    /// Returns what becomes of the present item. Throws if the condition is false, or the update does not fit.
    func decide(on stored: StoredItem?, in table: DynamoTable) throws(DynamoError) -> ItemChange.Decision {
        var old = condition == nil ? nil : try stored?.attributes()
        guard condition?.holds(for: old ?? AttributeMap()) ?? true else {
            var error = DynamoError(.conditionFailed, "The conditional request failed")
            if returnsItemOnFailure { error.item = stored?.value }
            throw error
        }
        switch change {
        case .put(let json): return .put(json)
        case .delete: return stored == nil ? .nothing : .delete
        case .update(let update) where stored == nil && update.onlyRemoves: return .nothing
        case .update(let update):
            if old == nil { old = try stored?.attributes() }
            let new = try update.applied(to: old ?? attributes)
            for index in table.indexes { try index.check(new, updating: old ?? AttributeMap()) }
            return .put(new.json)
        }
    }

    /// Returns the `Attributes` of the answer to a write that has replaced `old` by `new`.
    func values(old: StoredItem?, new: StoredItem?) throws(DynamoError) -> [UInt8]? {
        let part: AttributeMap?
        switch (returned, change) {
        case (.allOld, _): return old?.value
        case (.allNew, _): return new?.value
        case (.updatedOld, .update(let update)): part = try (old?.attributes()).map(update.paths.project)
        case (.updatedNew, .update(let update)): part = try (new?.attributes()).map(update.paths.project)
        default: return nil
        }
        return part?.entries.isEmpty == false ? part?.json : nil
    }
}
