/// Counts how much telemetry (spans, metrics or log records) was exported to a collector and how much was dropped. Logs
/// export failures at most once a minute, with the number dropped since the last such line. Rejections by the collector
/// are logged separately. Only the event loop may use this class.
final class ExportReport {
    let signal: TelemetrySignal
    /// Whether the node logs problems with exporting telemetry to the OpenTelemetry collector. The environment variable
    /// `OTEL_LOG_LEVEL` can turn these log lines off.
    private let logsProblems: Bool
    private let metrics: TracingMetrics
    private let log: NodeLog
    private let destination: String
    private let loop: EventLoop
    private var throttle = LogRateLimiter<String>()
    private var droppedSinceLine = 0
    private(set) var hasReachedCollector: Bool = false

    init(
        on signal: TelemetrySignal, metrics: TracingMetrics, log: NodeLog, logsProblems: Bool, destination: String,
        loop: EventLoop
    ) {
        self.signal = signal
        self.logsProblems = logsProblems
        self.metrics = metrics
        self.log = log
        self.destination = destination
        self.loop = loop
    }

    var hasUnreportedDrops: Bool { droppedSinceLine > 0 }

    func dropped(_ spans: Int, _ reason: SpanDropReason) {
        metrics.countDropped(spans, reason)
        droppedSinceLine += spans
    }

    func sent(_ batch: ExportBatch) { metrics.countSent(bytes: batch.body.count, batch.compression) }

    func exported(_ spans: Int) { metrics.countExported(spans) }

    /// Counts one attempt to send a batch of spans to the collector, when the attempt has ended.
    func attempted(_ result: ExportResult, nanoseconds: UInt64) {
        metrics.countExport(result, nanoseconds: nanoseconds)
    }

    /// Counts a batch of spans that the collector accepted, except for the spans that it rejected.
    func accepted(_ batch: ExportBatch, _ partial: PartialSuccess) {
        hasReachedCollector = true
        // A faulty collector may report more rejected spans than the batch contained, so the number is limited to the
        // size of the batch.
        let rejected = Int(max(0, min(Int64(batch.count), partial.rejectedSpans)))
        metrics.countExported(batch.count - rejected)
        metrics.countDropped(rejected, .rejected)
        if rejected > 0 || !partial.message.isEmpty { logRejected(rejected, partial.message) }
    }

    func problem(_ sentence: String) {
        guard logsProblems, throttle.admit("failed", nowMilliseconds: loop.nowMilliseconds) != nil else { return }
        let records = signal.records
        log.warn("export of \(records) is delayed or \(records) were dropped; requests are not affected", [
            LogField("collector", .text(destination)),
            LogField("reason", .text(sentence)),
            LogField("spans_lost", .integer(droppedSinceLine)),
        ])
        droppedSinceLine = 0
    }

    private func logRejected(_ spans: Int, _ message: String) {
        guard logsProblems, throttle.admit("rejected", nowMilliseconds: loop.nowMilliseconds) != nil else { return }
        log.warn(spans > 0 ? "the collector rejected \(signal.records)" : "the collector sent a warning", [
            LogField("collector", .text(destination)),
            LogField("rejected", .integer(spans)),
            LogField("message", .text(message)),
        ])
    }
}
