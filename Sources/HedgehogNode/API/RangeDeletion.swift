internal import Base
internal import Cluster
internal import HTTP
internal import HTTPServer
internal import Reactor

/// Serves a request to delete the items in a key range of a table, page by page. Loop thread only.
///
/// The answer has the number of deleted items. The deletion stops early at the request's `limit` of items, at the
/// operation timeout, or on an error. The answer then has a cursor `next`, from which another request can continue. An
/// error is reported only if it occurs in the first page of a request. To repeat a request does no harm.
final class RangeDeletion {
    /// The most items that one request deletes at the same time.
    private static let concurrentDeletions = 128

    private let api: API
    private let exchange: Exchange
    private let table: TableState
    private let consistency: Consistency
    private let endsAtNanoseconds: UInt64
    private var scan: ClientScan
    /// A range of keys is scanned and deleted page by page. This is the last key of the latest fully deleted page; nil
    /// during the first page.
    private var pageStart: [UInt8]?
    /// A range of keys is deleted page by page. These are the keys of the current page whose deletion has not begun.
    private var keys: [ItemKey] = []
    private var running = 0
    private var deleted = 0
    private var failure: Failure?

    init(_ api: API, _ exchange: Exchange, _ request: PageRequest, _ consistency: Consistency) {
        self.api = api
        self.exchange = exchange
        self.consistency = consistency
        table = request.table
        scan = ClientScan(request)
        endsAtNanoseconds =
            EventLoop.monotonicNanoseconds() + api.node.configuration.operationTimeoutMilliseconds * 1_000_000
    }

    func readPage() {
        api.scans.enqueue { [self] in
            guard exchange.isOpen else { return false }
            guard EventLoop.monotonicNanoseconds() < endsAtNanoseconds else {
                end(.tooManyScans)
                return false
            }
            api.node.member.page(scan.round, trace: exchange.context.beginStep()) { [self] answer in
                api.scans.endPage()
                pageRead(answer)
            }
            return true
        }
    }

    private func pageRead(_ answer: Coordinator.PageAnswer) {
        guard exchange.isOpen else { return }
        switch answer {
        case .page(let page):
            let (items, progress) = scan.take(page)
            keys = items.map(\.key)
            deleteKeys(then: progress)
        case .noTable: end(.noSuchTable(exchange.context.tableName))
        case .unavailable(let unavailable): end(api.failure(unavailable, .read))
        }
    }

    /// Deletes the items named in `keys`, several at a time. `keys` holds the current page of a scan over the key range
    /// that the client asked to delete.
    private func deleteKeys(then progress: ClientScan.Progress) {
        while running < Self.concurrentDeletions, failure == nil, let key = keys.popLast() {
            running += 1
            delete(key, then: progress)
        }
        if running == 0 { pageDeleted(progress) }
    }

    private func delete(_ key: ItemKey, then progress: ClientScan.Progress) {
        let began = EventLoop.monotonicNanoseconds()
        api.node.member.delete(
            table: table, key: key, consistency: consistency, trace: exchange.context.requestTrace.unrecorded
        ) { [self] answer in
            api.node.recorder.coordinator.countRequest(
                .delete, consistency, CoordinatorMetrics.Outcome(answer),
                nanoseconds: EventLoop.monotonicNanoseconds() - began)
            running -= 1
            switch answer {
            case .done: deleted += 1
            // Another request has deleted the item since this range deletion listed its key. The item is therefore left
            // out of the number of deleted items in the response.
            case .noItem: break
            case .noTable: failure = .noSuchTable(exchange.context.tableName)
            case .unavailable(let unavailable): failure = api.failure(unavailable, .write)
            }
            deleteKeys(then: progress)
        }
    }

    private func pageDeleted(_ progress: ClientScan.Progress) {
        guard exchange.isOpen else { return }
        if let failure { return end(failure) }
        pageStart = scan.round.after
        switch progress {
        case .complete: answer(next: nil)
        case .itemsFollow: answer(next: pageStart)
        case .unfinished: readPage()
        }
    }

    /// Answers the client after the deletion of a key range has failed. Keys are deleted in batches. If at least one
    /// batch is complete, the answer has a cursor from which the client can continue; otherwise the answer is the
    /// error.
    private func end(_ failure: Failure) {
        var failure = failure
        failure.deletedItems = deleted
        guard let pageStart else { return exchange.fail(failure) }
        answer(next: pageStart)
    }

    private func answer(next: [UInt8]?) {
        exchange.answer(.ok, JSONWriter.line {
            $0.member("deleted", deleted)
            guard let next else { return }
            $0.member("next") { $0.plain { ScanCursor(key: next).append(to: &$0) } }
        })
    }
}

extension API {
    /// Deletes the items whose keys begin with a prefix. The prefix is required, so that a request which has lost its
    /// query does not empty the table.
    func deleteRange(_ exchange: Exchange, _ context: RequestContext, table: Range<Int>) throws(Failure) {
        let consistency = try consistency(exchange) ?? .eventual
        try rejectConditions(exchange)
        let table = try self.table(table, exchange, context)
        var request = try ScanQuery(context.query).request(for: table.state)
        guard !request.prefix.isEmpty else { throw .prefixRequired }
        request.keysOnly = true
        try scans.admit()
        RangeDeletion(self, exchange, request, consistency).readPage()
    }
}
