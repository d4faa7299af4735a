/// A Query or a Scan.
final class ReadRange: DynamoRequest {
    private enum Extent {
        case query(KeyCondition)
        case scan(segment: Int, of: Int)
    }

    private let name: TableName
    private let indexName: String?
    private let extent: Extent
    private let start: AttributeMap?
    private let isReverse: Bool
    /// The most items that are examined, whatever the filter says of them.
    let limit: Int
    let filter: AttributeCondition?
    let selection: Selection
    let isConsistent: Bool
    let detail: ConsumedCapacity.Detail

    init(_ operation: DynamoOperation, _ given: Parameters) throws(DynamoError) {
        (name, indexName, detail) = (try given.table(), try given.name("IndexName"), try ConsumedCapacity.Detail(given))
        limit = min(try given.number("Limit", in: 1...Int.max) ?? .max, DynamoLimits.pageBytes)
        (start, isConsistent) = (try given.attributes("ExclusiveStartKey"), try given.flag("ConsistentRead") ?? false)
        let (expressions, isQuery) = (try Expressions(given), operation == .query)
        selection = try Selection(given, try expressions.projection())
        filter = try expressions.condition("FilterExpression", or: isQuery ? "QueryFilter" : "ScanFilter")
        let condition = isQuery ? try expressions.keyCondition() : nil
        try expressions.finish()
        isReverse = isQuery ? try given.flag("ScanIndexForward") == false : false
        extent = if let condition { .query(try KeyCondition(condition)) } else { try Self.segment(given) }
    }

    private static func segment(_ given: Parameters) throws(DynamoError) -> Extent {
        let absent = "parameter is required but was not present in the request when"
        let segment = try given.number("Segment", in: 0...(DynamoLimits.segments - 1))
        switch (segment, try given.number("TotalSegments", in: 1...DynamoLimits.segments)) {
        case (nil, nil): return .scan(segment: 0, of: 1)
        case (_?, nil): throw .invalid("The TotalSegments \(absent) Segment parameter is present")
        case (nil, _?): throw .invalid("The Segment \(absent) parameter TotalSegments is present")
        case (let segment?, let total?) where segment < total: return .scan(segment: segment, of: total)
        default: throw .invalid("The Segment parameter is zero-based and must be less than parameter TotalSegments")
        }
    }

    var tables: [TableName] { [name] }

    func run(_ call: DynamoCall) throws(DynamoError) {
        call.details.index = indexName
        try call.table(name) { [self] table throws(DynamoError) in
            guard indexName != nil, index(of: table) == nil else { return try read(table, call) }
            call.latestTable(name) { [self] table throws(DynamoError) in try read(table, call) }
        }
    }

    private func index(of table: DynamoTable) -> IndexDefinition? {
        indexName.flatMap { name in table.state.options.indexes.first { $0.attributes?.name == name } }
    }

    private func read(_ table: DynamoTable, _ call: DynamoCall) throws(DynamoError) {
        let definition = index(of: table)
        if let indexName, definition == nil {
            throw .invalid("The table does not have the specified index: \(indexName)")
        }
        if let index = definition?.attributes, index.kind == .global {
            guard !isConsistent else {
                throw .invalid("Consistent reads are not supported on global secondary indexes")
            }
            try selection.check(global: index, of: table)
        }
        if case .query(let condition) = extent {
            call.details.key = condition.partitionText(in: definition?.attributes?.key ?? table.schema)
        }
        let range = try range(of: table, definition)
        RangeRun(RangeResult(self, table, definition?.attributes), call).start(
            range, sorting: isConsistent ? definition : nil)
    }

    private func range(of table: DynamoTable, _ definition: IndexDefinition?) throws(DynamoError) -> PageRequest {
        let index = definition?.attributes
        var range = PageRequest(table: table.state)
        (range.index, range.limit, range.reverse) = (definition?.id, limit, isReverse)
        switch extent {
        case .query(let condition):
            try condition.narrow(&range, table: table.schema, index: index)
            if let key = filter?.attributes.first(where: (index?.key ?? table.schema).names.contains) {
                throw .invalid(
                    "Filter Expression can only contain non-primary key attributes: Primary key attribute: \(key.shown)"
                )
            }
        case .scan(let segment, let total):
            let prefix = index == nil ? ItemKey.compositePrefix : AttributeIndex.positionPrefix(hash:)
            let width = UInt64.max / UInt64(total)
            range.start = prefix(width * UInt64(segment))
            if segment + 1 < total { range.end = prefix(width * UInt64(segment + 1)) }
        }
        guard let start else { return range }
        let position: [UInt8]
        do {
            position = try table.schema.position(of: start, in: index)
        } catch {
            throw .invalid("The provided starting key is invalid: " + error.message)
        }
        guard KeyRange(of: range).contains(ItemKey(stored: position)) else {
            throw .invalid("The provided starting key is outside query boundaries based on provided conditions")
        }
        range.after = position
        return range
    }
}
