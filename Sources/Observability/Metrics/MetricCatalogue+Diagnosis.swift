extension MetricFamily {
    package static let httpThrottled: MetricFamily = counter(
        "hedgehog_http_throttled_total",
        "Requests of the DynamoDB API that were throttled. Their status is 400, so no count of 5xx includes them.",
        labels: ["operation"])
    package static let recentRequests: MetricFamily = gauge(
        "hedgehog_top_requests",
        "Requests of clients in the last minute, estimated from the samples of hedgehogctl top.")
    package static let busiestKeyRequests: MetricFamily = gauge(
        "hedgehog_top_key_requests", "The part of hedgehog_top_requests that went to the busiest key.")
    package static let divergenceKnown: MetricFamily = gauge(
        "hedgehog_divergence_known",
        "1 if hedgehog_divergent_keys is current; 0 before the first comparison, after a failed one, and while the "
            + "member is away or hints wait for it.",
        labels: ["target_node"])
    package static let storageIndexBytes: MetricFamily = gauge(
        "hedgehog_storage_index_bytes",
        "Estimated bytes of the secondary indexes on this node: compressed on disk, and uncompressed until a flush.",
        labels: ["table"])
}
