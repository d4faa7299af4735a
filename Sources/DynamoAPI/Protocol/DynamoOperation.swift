/// The operations that are served. Only these names become labels of metrics.
package enum DynamoOperation: String, CaseIterable, Sendable {
    case getItem = "GetItem"
    case putItem = "PutItem"
    case updateItem = "UpdateItem"
    case deleteItem = "DeleteItem"
    case query = "Query"
    case scan = "Scan"
    case batchGetItem = "BatchGetItem"
    case batchWriteItem = "BatchWriteItem"
    case transactGetItems = "TransactGetItems"
    case transactWriteItems = "TransactWriteItems"
    case createTable = "CreateTable"
    case describeTable = "DescribeTable"
    case updateTable = "UpdateTable"
    case deleteTable = "DeleteTable"
    case listTables = "ListTables"
    case describeTimeToLive = "DescribeTimeToLive"
    case updateTimeToLive = "UpdateTimeToLive"
    case listTagsOfResource = "ListTagsOfResource"
    case tagResource = "TagResource"
    case untagResource = "UntagResource"
    case describeLimits = "DescribeLimits"
    case describeEndpoints = "DescribeEndpoints"
    case describeContinuousBackups = "DescribeContinuousBackups"

    private static let targetPrefix: [UInt8] = Array("DynamoDB_20120810.".utf8)
    private static let routes: [String] = allCases.map { "DynamoDB." + $0.rawValue }

    init?(target: ArraySlice<UInt8>) {
        guard target.starts(with: Self.targetPrefix) else { return nil }
        self.init(rawValue: target.dropFirst(Self.targetPrefix.count).shown)
    }

    /// The name in logs and spans.
    var route: String { Self.routes[ordinal] }

    /// The native operation as which dashboards and alerts count it.
    var counterpart: RequestOperation {
        switch self {
        case .getItem: .getItem
        case .putItem: .putItem
        case .updateItem: .patchItem
        case .deleteItem: .deleteItem
        case .query: .queryIndex
        case .scan: .scanItems
        case .batchGetItem, .batchWriteItem: .batch
        case .transactGetItems, .transactWriteItems: .transaction
        case .createTable: .createTable
        case .deleteTable: .deleteTable
        case .listTables: .listTables
        case .updateTable, .updateTimeToLive, .tagResource, .untagResource: .updateTable
        case .describeTable, .describeTimeToLive, .listTagsOfResource, .describeLimits, .describeEndpoints,
            .describeContinuousBackups:
            .tableCount
        }
    }

    var role: Role {
        switch counterpart {
        case .getItem, .queryIndex, .scanItems, .listTables, .tableCount: .read
        default: self == .batchGetItem || self == .transactGetItems ? .read : .write
        }
    }

    /// May run on any thread.
    package func parse(_ body: [UInt8]) throws(DynamoError) -> any DynamoRequest {
        do {
            try JSONObject.validate(body[...])
        } catch {
            guard case .tooDeep = error else { throw DynamoError(.serialization, error.explanation) }
            throw .invalid(error.explanation)
        }
        return try Parameters.read(body[...], request)
    }

    private func request(_ given: Parameters) throws(DynamoError) -> any DynamoRequest {
        switch self {
        case .getItem: return try GetItem(given)
        case .putItem, .updateItem, .deleteItem: do { return try WriteItem(self, given) } catch { throw error.ofWrite }
        case .query, .scan: return try ReadRange(self, given)
        case .batchGetItem: return try BatchGetItem(given)
        case .batchWriteItem: return try BatchWriteItem(given)
        case .transactGetItems: return try Transact(reading: given)
        case .transactWriteItems: return try Transact(writing: given)
        case .createTable: return try CreateTable(given)
        case .updateTable: return try UpdateTable(given)
        case .describeTable, .deleteTable, .describeTimeToLive, .describeContinuousBackups:
            return TableInquiry(operation: self, name: try given.table())
        case .listTables: return try ListTables(given)
        case .updateTimeToLive: return try UpdateTimeToLive(given)
        case .listTagsOfResource: return try ListTags(given)
        case .tagResource, .untagResource: return try ChangeTags(self, given)
        case .describeLimits, .describeEndpoints: return ServiceInquiry(operation: self)
        }
    }
}

extension DynamoOperation: LabelValue {}

/// A request that has passed all checks which need no table.
package protocol DynamoRequest: Sendable {
    /// The tables for which its client needs the right.
    var tables: [TableName] { get }
    func run(_ call: DynamoCall) throws(DynamoError)
}
