/// A table with a key schema. The API sees no others.
struct DynamoTable: Sendable {
    let state: TableState
    let schema: KeySchema

    init?(_ state: TableState?) {
        guard let state, let schema = state.options.keySchema else { return nil }
        (self.state, self.schema) = (state, schema)
    }

    var name: String { state.name.description }

    /// The global and local indexes.
    var indexes: [AttributeIndex] { state.options.indexes.compactMap(\.attributes).filter { $0.kind != .expiry } }

    var ttlAttribute: ArraySlice<UInt8>? { state.options.expiryIndex?.attributes?.key.names.first }

    /// The attributes of all keys, by name.
    var definitions: [KeyAttribute] {
        Set(schema.attributes + indexes.flatMap(\.key.attributes)).sorted { $0.name.lexicographicallyPrecedes($1.name) }
    }

    func key(of item: AttributeMap) throws(DynamoError) -> ItemKey {
        try schema.key(of: item, indexes: state.options.indexes)
    }

    /// Returns the attributes that an index has; nil for all.
    func projectedNames(of index: AttributeIndex) -> [ArraySlice<UInt8>]? {
        index.projection.map { $0 + schema.names + index.key.names }
    }
}

extension DynamoCall {
    typealias TableUse = (DynamoTable) throws(DynamoError) -> Void

    /// Finds a table, at once if this node knows it. Only a majority of the members can tell that there is none: SDKs
    /// do not repeat a request after that error.
    func table(_ name: TableName, _ use: @escaping TableUse) throws(DynamoError) {
        guard let table = DynamoTable(noteTable(name)) else { return latestTable(name, orElse: .notFound, use) }
        try use(table)
    }

    /// Finds a table with the options that a majority of the members has.
    func latestTable(_ name: TableName, orElse missing: DynamoError? = nil, _ use: @escaping TableUse) {
        let found = then { [self] (state: TableState?) throws(DynamoError) in
            guard let table = DynamoTable(state) else { throw missing ?? .notFound(name) }
            _ = noteTable(name)
            try use(table)
        }
        items.readTable(name, trace: exchange.trace, completion: found)
    }

    /// Finds the tables of a batch, which metrics and logs count for the last of them.
    func tables(
        _ names: [TableName], after found: [DynamoTable] = [],
        _ use: @escaping ([DynamoTable]) throws(DynamoError) -> Void
    ) throws(DynamoError) {
        guard found.count < names.count else { return try use(found) }
        try table(names[found.count]) { [self] table throws(DynamoError) in
            try tables(names, after: found + [table], use)
        }
    }

    func configure(_ table: DynamoTable, _ options: [TableOption], _ proceed: @escaping (DynamoTable) -> Void) {
        items.configure(
            table.state, options, trace: exchange.trace, completion: then { proceed(DynamoTable($0) ?? table) })
    }

    private func noteTable(_ name: TableName) -> TableState? {
        let table = routes.tables.live[Array(name.description.utf8)]
        exchange.context.table = table
        return table?.state
    }
}
