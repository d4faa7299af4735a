internal import Base
internal import Cluster
internal import Compression
internal import HTTP
internal import HTTPServer
internal import Reactor

/// The form of the answer to a scan: one page of items, or an export of all.
enum ScanForm {
    /// The answer to the scan is one JSON object: items up to the client's limit, and the cursor of the next page.
    case page
    /// An export: all items, one JSON object a line, each with its version. The last line says whether the export is
    /// complete.
    case lines
}

/// Streams the answer to one scan: reads a page, sends it, and reads the next page when the socket has accepted the
/// bytes. Neither the table nor the answer is ever completely in memory, and writes are not blocked.
///
/// A scan that has begun ends with a complete answer. If the next page cannot be read, or the timeout has passed, the
/// answer has the items found so far and a cursor `next`, from which another request can continue. That request gets
/// the error, if it persists. An export has no time limit as a whole, only one for each page.
final class ScanResponse {
    /// A function that reads one page of a scan. It calls its completion once, and never before it returns.
    typealias Pages = (PageRequest, @escaping (Coordinator.PageAnswer) -> Void) -> Void

    /// The node's services and settings that a table scan needs, such as worker threads and the queue of waiting scans.
    struct Services {
        let queue: ScanQueue
        let workers: WorkQueue
        let timeoutMilliseconds: UInt64
        /// Makes the error answer to a scan whose first page cannot be read.
        let failure: (Unavailable) -> Failure
    }

    /// How long, in milliseconds, a running scan waits before it retries a read when the disk's queue is full.
    private static let retryMilliseconds: UInt64 = 20
    /// A scan with a filter ends its answer after it has examined about this number of items, even if few of them
    /// fulfil the filter. [Otherwise: a filter that no item fulfils scans the whole table in one request.]
    private static let examinedItems = 10_000

    private let exchange: Exchange
    private let form: ScanForm
    private let keysOnly: Bool
    private let versions: Bool
    private let filter: ItemFilter?
    private let pages: Pages
    private let failure: (Unavailable) -> Failure
    private let queue: ScanQueue
    private let timer: Timer
    private let workers: WorkQueue
    /// The compressor of the answer; nil if the answer is sent as it is.
    private var gzip: GzipStream?

    private var scan: ClientScan
    private let timeoutNanoseconds: UInt64
    /// The remaining part of the scan's timeout, in nanoseconds. Time spent waiting for items to be read is subtracted;
    /// time spent waiting for the client to receive them is not.
    private var remainingNanoseconds: UInt64
    private var waitBegan: UInt64 = 0
    private var sentCount = 0
    private var examinedCount = 0
    private var hasStarted = false

    init(
        _ exchange: Exchange, _ query: ScanQuery, as form: ScanForm, table: TableState, _ services: Services,
        pages: @escaping Pages
    ) {
        self.exchange = exchange
        queue = services.queue
        self.pages = pages
        failure = services.failure
        self.form = form
        keysOnly = query.keysOnly
        versions = query.versions
        filter = query.filter
        scan = ClientScan(query.request(for: table))
        workers = services.workers
        timer = Timer(loop: workers.loop)
        timeoutNanoseconds = services.timeoutMilliseconds * 1_000_000
        remainingNanoseconds = timeoutNanoseconds
    }

    func start() {
        guard exchange.head.method == .get else { return end(isWhole: true) }
        exchange.onAbandoned = { [timer] in timer.close() }
        readPage()
    }

    private func readPage() {
        // When the node stops, the event loop closes the scan's timer before the client's connection. So a closed timer
        // means that the scan must read no further page.
        guard timer.isOpen else { return }
        waitBegan = EventLoop.monotonicNanoseconds()
        timer.start(afterMilliseconds: remainingNanoseconds / 1_000_000) { [self] in
            hasStarted ? end(because: .tooManyScans) : fail(.tooManyScans)
        }
        queue.enqueue(beginPage)
    }

    private func beginPage() -> Bool {
        guard exchange.isOpen else { return false }
        // The time limit of the scan does not apply while its first page is read: this read has a timeout of its own,
        // whose error tells the client the reason.
        if !hasStarted { timer.stop() }
        pages(scan.round) { [self] answer in
            prepare(answer) { [self] prepared, examined in
                queue.endPage()
                pageRead(prepared, examined: examined)
            }
        }
        return true
    }

    /// Does the work that looks at each byte of a page on a worker thread: the filter, and putting each item of an
    /// export on one line. `completion` also receives the number of items before the filter.
    private func prepare(
        _ answer: Coordinator.PageAnswer, completion: @escaping (Coordinator.PageAnswer, Int) -> Void
    ) {
        guard case .page(let page) = answer, filter != nil || form == .lines, timer.isOpen else {
            return completion(answer, 0)
        }
        do {
            try workers.offload({ [filter, form] in
                let admitted = page.entries.filter { filter?.admits($0.item.value) ?? true }
                return Page(entries: form == .lines ? admitted.map(\.onOneLine) : admitted, next: page.next)
            }) { completion(.page($0), page.entries.count) }
        } catch {
            completion(.unavailable(Unavailable(reason: .overloaded, acks: 0, required: 1, outcome: .notApplied)), 0)
        }
    }

    private func pageRead(_ answer: Coordinator.PageAnswer, examined: Int) {
        guard exchange.isOpen, timer.isOpen else { return }
        timer.stop()
        examinedCount += examined
        let waited = EventLoop.monotonicNanoseconds() - waitBegan
        remainingNanoseconds -= min(waited, remainingNanoseconds)
        switch answer {
        case .page(let page): send(page)
        case .unavailable(let unavailable) where hasStarted && unavailable.reason == .overloaded: readPageLater()
        case .noTable: endOrFail(.noSuchTable(exchange.context.tableName))
        case .unavailable(let unavailable): endOrFail(failure(unavailable))
        }
    }

    private func endOrFail(_ failure: Failure) {
        hasStarted ? end(because: failure) : fail(failure)
    }

    /// Retries, after a delay, a page of a scan whose read failed because of overload. A short overload thus does not
    /// cut short a response that is already being streamed.
    private func readPageLater() {
        let delay = Self.retryMilliseconds * 1_000_000
        guard timer.isOpen, remainingNanoseconds > delay else { return end(because: .tooManyScans) }
        remainingNanoseconds -= delay
        timer.start(afterMilliseconds: Self.retryMilliseconds) { [self] in readPage() }
    }

    private func fail(_ failure: Failure) {
        timer.close()
        exchange.fail(failure)
    }

    private func send(_ page: Page) {
        let (items, progress) = scan.take(page)
        var bytes: [UInt8] = []
        for item in items { append(item, to: &bytes) }
        guard progress == .unfinished, filter == nil || examinedCount < Self.examinedItems else {
            return end(bytes, isWhole: progress == .complete)
        }
        if form == .lines { remainingNanoseconds = timeoutNanoseconds }
        // A client that has closed its sending side may be gone, which the node detects only by sending to it. So if a
        // page of a scan has no items, such a client is sent a line feed, which JSON ignores. [Otherwise: a scan that
        // finds only tombstones sends nothing, and keeps running after its client is gone.]
        if bytes.isEmpty, exchange.hasInputEnded { bytes.append("\n") }
        transmit(bytes, isLast: false) { [self] isWritable in
            guard !isWritable else { return readPage() }
            guard exchange.isOpen else { return }
            exchange.onWritable = { [self] in
                exchange.onWritable = nil
                readPage()
            }
        }
    }

    /// Sends the next bytes of the answer to a scan. A worker thread compresses them first if the client wants that.
    /// `completion` gets false if so many bytes wait for the client that the scan must pause.
    private func transmit(_ bytes: [UInt8], isLast: Bool, completion: @escaping (Bool) -> Void) {
        let bytes = begin(bytes)
        if bytes.isEmpty { return completion(true) }
        guard let gzip else { return completion(exchange.send(bytes)) }
        let compress = { @Sendable in
            var gzip = gzip
            let compressed = gzip.compress(bytes, isLast: isLast)
            return (gzip, compressed)
        }
        let send = { [self] (gzip: GzipStream, compressed: [UInt8]) in
            self.gzip = gzip
            completion(exchange.send(compressed))
        }
        do {
            try workers.offload(compress) { send($0.0, $0.1) }
        } catch {
            let (gzip, compressed) = compress()
            send(gzip, compressed)
        }
    }

    private func append(_ entry: Page.Entry, to bytes: inout [UInt8]) {
        if sentCount > 0, form == .page { bytes.append(",") }
        sentCount += 1
        bytes.append(#"{"key":"#)
        bytes.appendJSONString(entry.key.bytes)
        if !keysOnly {
            bytes.append(#","item":"#)
            bytes.append(contentsOf: entry.item.value)
        }
        if versions {
            let version = entry.item.version
            bytes.append(#","version":""#)
            version.appendHex(to: &bytes)
            bytes.append(#"","time":""#)
            bytes.appendTimestamp(wallNanoseconds: version.clock.milliseconds &* 1_000_000)
            bytes.append("\"")
        }
        bytes.append(form == .page ? "}" : "}\n")
    }

    /// Returns `bytes` as the next part of the response body of a scan. The first call also sends the response head,
    /// and prepends `{"items":[` unless the response is an export, which has one JSON object per line.
    private func begin(_ bytes: [UInt8]) -> [UInt8] {
        guard !hasStarted else { return bytes }
        hasStarted = true
        if exchange.head.acceptsGzip, bytes.count >= Gzip.minimumBytes { gzip = GzipStream() }
        exchange.startStream(as: form == .page ? "application/json" : "application/x-ndjson") {
            if self.gzip != nil { $0.append("Content-Encoding: gzip\r\n") }
            $0.append("Vary: Accept-Encoding\r\n")
        }
        return form == .page ? Array(#"{"items":["#.utf8) + bytes : bytes
    }

    /// Sends `bytes`, the last items of the answer to a scan, and ends the answer. If `isWhole` is false, further items
    /// follow in the range, and the answer has a cursor `next` from which another request can continue the scan.
    /// `failure` is the reason if an export ends early.
    private func end(_ bytes: [UInt8] = [], isWhole: Bool, _ failure: Failure? = nil) {
        timer.close()
        var end = bytes
        switch form {
        case .page: end.append(#"],"count":"#)
        case .lines: end.append(isWhole ? #"{"complete":true,"count":"# : #"{"complete":false,"count":"#)
        }
        end.appendDecimal(sentCount)
        if filter != nil {
            end.append(#","scanned":"#)
            end.appendDecimal(examinedCount)
        }
        if !isWhole, let next = scan.round.after {
            end.append(#","next":""#)
            ScanCursor(key: next).append(to: &end)
            end.append("\"")
        }
        if form == .lines, let failure {
            exchange.context.failure = failure.message
            var json = JSONWriter()
            json.object { failure.writeMembers(to: &$0) }
            end.append(",")
            end += json.bytes.dropFirst().dropLast()
        }
        end.append("}\n")
        transmit(end, isLast: true) { [exchange] _ in exchange.finishStream() }
    }

    private func end(because failure: Failure) { end(isWhole: false, failure) }
}

extension Page.Entry {
    /// The entry with spaces in place of the line feeds in its item, so that it takes one line of an export. In valid
    /// JSON text a line feed is white space between values, never within a string, so the meaning stays the same.
    fileprivate var onOneLine: Page.Entry {
        guard item.value.contains(UInt8(ascii: "\n")) else { return self }
        let value = item.value.map { $0 == UInt8(ascii: "\n") ? UInt8(ascii: " ") : $0 }
        return Page.Entry(key: key, item: StoredItem(version: item.version, isTombstone: false, value: value))
    }
}

extension API {
    func handleScan(_ exchange: Exchange, _ context: RequestContext, table: Range<Int>) throws(Failure) {
        let table = try self.table(table, exchange, context)
        try scan(exchange, context, try ScanQuery(context.query), as: .page, table)
    }

    /// Answers with all items of a table or of a range of keys, each with its version.
    func handleExport(_ exchange: Exchange, _ context: RequestContext, table: Range<Int>) throws(Failure) {
        let table = try self.table(table, exchange, context)
        var query = try ScanQuery(context.query, cursor: "from")
        query.limit = .max / 2
        query.versions = true
        try scan(exchange, context, query, as: .lines, table)
    }

    private func scan(
        _ exchange: Exchange, _ context: RequestContext, _ query: ScanQuery, as form: ScanForm, _ table: LiveTable
    ) throws(Failure) {
        try scans.admit()
        let response = ScanResponse(
            exchange, query, as: form, table: table.state,
            .init(
                queue: scans, workers: node.workers,
                timeoutMilliseconds: node.configuration.operationTimeoutMilliseconds,
                failure: { [self] in failure($0, .read) })
        ) { [node] request, completion in
            // A node that is shutting down aborts table exports, because an export may take longer than the grace
            // period for running requests.
            if form == .lines, node.isDraining {
                let ending = Unavailable(reason: .shuttingDown, acks: 0, required: 1, outcome: .notApplied)
                return node.loop.enqueue { completion(.unavailable(ending)) }
            }
            node.member.page(request, trace: context.beginStep(), completion: completion)
        }
        response.start()
    }
}
