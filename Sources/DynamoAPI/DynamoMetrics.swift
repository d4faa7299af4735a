/// The counters of the DynamoDB API. A node that never serves it has no series for its operations.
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
    }

    func count(_ operation: DynamoOperation?, _ error: DynamoError.Kind?) {
        let labels = Labels(operation: operation?.ordinal, error: error)
        if let counter = requests[labels] { return registry.increment(counter) }
        requests[labels] = registry.counter(.dynamoRequests, operation?.rawValue ?? "unknown", error?.rawValue ?? "ok")
        count(operation, error)
    }

    func countReexecution() { registry.increment(reexecutions) }
}
