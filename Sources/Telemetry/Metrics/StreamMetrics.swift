/// The counters of streams, and the lag of their readers.
package final class StreamMetrics {
    private enum Outcome: String, LabelValue {
        case moved, overtaken, failed
    }

    /// A lag is shown for one or two such periods, so that a scrape does not miss it.
    private static let periodMilliseconds: UInt64 = 30_000

    private let registry: MetricRegistry
    private let moves: LabelTable<Outcome, Counter>
    private let moved: Counter
    private let read: Counter
    private var lags: [UInt64: UInt64] = [:]

    init(registry: MetricRegistry) {
        self.registry = registry
        moves = LabelTable { registry.counter(.streamMoves, $0.rawValue) }
        moved = registry.counter(.streamRecordsMoved)
        read = registry.counter(.streamRecordsRead)
    }

    private var period: UInt64 { EventLoop.monotonicNanoseconds() / 1_000_000 / Self.periodMilliseconds }

    package var readerLagMilliseconds: UInt64 { max(lags[period] ?? 0, lags[period &- 1] ?? 0) }

    func count(_ move: StreamMove) {
        registry.increment(moves[move.setback.map { $0 == .overtaken ? .overtaken : .failed } ?? .moved])
        registry.increment(moved, by: UInt64(move.records))
    }

    package func countRead(records: Int, lagMilliseconds lag: UInt64) {
        registry.increment(read, by: UInt64(records))
        let now = period
        if lag > lags[now] ?? 0 { lags = [now &- 1: lags[now &- 1] ?? 0, now: lag] }
    }
}
