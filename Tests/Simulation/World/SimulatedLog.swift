internal import Cluster

/// The log of a changes feed on a simulated disk. It is trimmed by size alone; StorageTests checks the real one.
struct SimulatedLog {
    private static let entryBytes: UInt64 = 64

    private var start: UInt64
    private var entries: [LogEntry] = []
    /// Whether the log has got no entry since its store was opened.
    var isAsOpened: Bool = false

    init(at microseconds: UInt64) { start = microseconds }

    var end: UInt64 { entries.last?.position ?? start }

    mutating func append(_ content: LogEntry.Content, at microseconds: UInt64, keeping retention: LogRetention) {
        // The time stands in for chance, so that a seed repeats its run.
        let position = LogEntry.position(after: end, now: microseconds, isFirstSinceOpening: isAsOpened) {
            UInt32(truncatingIfNeeded: (microseconds &* 0x9E37_79B9_7F4A_7C15) >> 32)
        }
        isAsOpened = false
        entries.append(LogEntry(content, at: position))
        while entries.count > retention.bytes / Self.entryBytes { start = entries.removeFirst().position }
    }

    func page(_ request: LogRequest) -> LogPage {
        let isKnown = request.after == start || entries.contains { $0.position == request.after }
        let following = entries.drop { $0.position <= request.after }.prefix(request.limit)
        return LogPage(entries: isKnown ? Array(following) : nil, end: end)
    }
}

extension [TableID: SimulatedLog] {
    mutating func apply(_ batch: SimulatedBatch, tables: some Sequence<TableState>) {
        guard !isEmpty || !batch.tables.isEmpty else { return }
        var logs: Self = [:]
        let archived = Set(tables.filter { !$0.name.isReserved }.map(\.id))
        for table in tables where table.options.hasFeed {
            var log = self[table.id] ?? SimulatedLog(at: batch.wallMicroseconds)
            for case (let id, let content?) in batch.logged {
                let isArchived = table.id == TableState.archive.id && id.map(archived.contains) == true
                guard isArchived || id ?? table.id == table.id else { continue }
                let entry = isArchived ? content.archived(from: id ?? table.id) : content
                log.append(entry, at: batch.wallMicroseconds, keeping: table.options.retention)
            }
            logs[table.id] = log
        }
        self = logs
    }
}
