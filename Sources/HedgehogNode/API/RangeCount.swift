internal import Base
internal import Cluster
internal import HTTP
internal import HTTPServer
internal import Reactor

/// Counts the items of a table whose keys are in a range, by reading all of these keys page by page. Loop thread only.
///
/// When the operation timeout has passed, or a page cannot be read, the answer has the number of items found so far and
/// a cursor `next`, from which another request can continue the count.
final class RangeCount {
    private let exchange: Exchange
    private let queue: ScanQueue
    private let pages: ScanResponse.Pages
    private let failure: (Unavailable) -> Failure
    private let endsAtNanoseconds: UInt64
    private var scan: ClientScan
    private var count = 0
    private var hasCounted = false

    init(
        _ exchange: Exchange, _ request: PageRequest, queue: ScanQueue, timeoutMilliseconds: UInt64,
        failure: @escaping (Unavailable) -> Failure, pages: @escaping ScanResponse.Pages
    ) {
        self.exchange = exchange
        self.queue = queue
        self.failure = failure
        self.pages = pages
        scan = ClientScan(request)
        endsAtNanoseconds = EventLoop.monotonicNanoseconds() + timeoutMilliseconds * 1_000_000
    }

    func readPage() {
        queue.enqueue { [self] in
            guard exchange.isOpen else { return false }
            guard EventLoop.monotonicNanoseconds() < endsAtNanoseconds else {
                hasCounted ? answer(isComplete: false) : exchange.fail(.tooManyScans)
                return false
            }
            pages(scan.round) { [self] answer in
                queue.endPage()
                pageRead(answer)
            }
            return true
        }
    }

    private func pageRead(_ result: Coordinator.PageAnswer) {
        guard exchange.isOpen else { return }
        switch result {
        case .page(let page):
            hasCounted = true
            let (items, progress) = scan.take(page)
            count += items.count
            progress == .complete ? answer(isComplete: true) : readPage()
        case .noTable: exchange.fail(.noSuchTable(exchange.context.tableName))
        case .unavailable where hasCounted: answer(isComplete: false)
        case .unavailable(let unavailable): exchange.fail(failure(unavailable))
        }
    }

    private func answer(isComplete: Bool) {
        exchange.answer(.ok, JSONWriter.line {
            $0.member("count", count)
            $0.member("exact", isComplete)
            guard !isComplete, let next = scan.round.after else { return }
            $0.member("next") { $0.plain { ScanCursor(key: next).append(to: &$0) } }
        })
    }
}

extension API {
    /// Answers with the number of items whose keys are in the range that the query names.
    func countRange(_ exchange: Exchange, _ table: LiveTable) throws(Failure) {
        var request = try ScanQuery(exchange.context.query).request(for: table.state)
        request.keysOnly = true
        request.limit = Int.max / 2
        try scans.admit()
        let count = RangeCount(
            exchange, request, queue: scans, timeoutMilliseconds: node.configuration.operationTimeoutMilliseconds,
            failure: { [self] in failure($0, .read) }
        ) { [member = node.member] request, completion in
            member.page(request, trace: exchange.context.beginStep(), completion: completion)
        }
        count.readPage()
    }
}
