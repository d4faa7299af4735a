// The metrics of the DynamoDB API. Those of HTTP count its requests by table.

extension MetricFamily {
    static let dynamoDB: [MetricFamily] = [dynamoRequests, dynamoReexecutions, dynamoExpired]

    package static let dynamoRequests: MetricFamily = counter(
        "hedgehog_dynamodb_requests_total", "Answered requests of the DynamoDB API. The result is ok or an exception.",
        labels: ["operation", "result"])
    package static let dynamoReexecutions: MetricFamily = counter(
        "hedgehog_dynamodb_reexecutions_total",
        "Retried writes that ran again although they had taken effect, because their return values were gone.")
    package static let dynamoExpired: MetricFamily = counter(
        "hedgehog_dynamodb_expired_total", "Items that this node has deleted because their TTL attribute had passed.")
}
