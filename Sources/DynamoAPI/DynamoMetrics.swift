/// The counters of the DynamoDB API. Those of operations on items exist from the start, because Prometheus computes no
/// rate from the first value of a series.
final class DynamoMetrics {
    private struct Labels: Hashable {
        let operation: Int?
        let error: DynamoError.Kind?
    }

    private let registry: MetricRegistry
    private let reexecutions: Counter
    private var requests: [Labels: Counter] = [:]

    init(_ registry: MetricRegistry) {
        (self.registry, reexecutions) = (registry, registry.counter(.dynamoReexecutions))
        let onItems: [DynamoOperation] = [
            .getItem, .putItem, .updateItem, .deleteItem, .query, .scan, .batchGetItem, .batchWriteItem,
            .transactGetItems,
            .transactWriteItems,
        ]
        let ofTables: [DynamoError.Kind] = [.unknownOperation, .tableNotFound, .resourceInUse, .limitExceeded]
        let errors = DynamoError.Kind.allCases.filter { !ofTables.contains($0) && $0 != .transactionConflict }
        for operation in DynamoOperation.allCases {
            _ = counter(operation, nil)
            for error in onItems.contains(operation) ? errors : [.validation]
            where !error.isOfTransactions || operation.counterpart == .transaction {
                _ = counter(operation, error)
            }
        }
        _ = counter(nil, .unknownOperation)
    }

    func count(_ operation: DynamoOperation?, _ error: DynamoError.Kind?) {
        registry.increment(counter(operation, error))
    }

    private func counter(_ operation: DynamoOperation?, _ error: DynamoError.Kind?) -> Counter {
        let labels = Labels(operation: operation?.ordinal, error: error)
        if let known = requests[labels] { return known }
        let counter = registry.counter(.dynamoRequests, operation?.rawValue ?? "unknown", error?.rawValue ?? "ok")
        requests[labels] = counter
        return counter
    }

    func countReexecution() { registry.increment(reexecutions) }
}
