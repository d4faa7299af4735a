internal import Base
internal import Cluster
internal import HTTP
internal import HTTPServer
internal import Reactor

/// Executes the operations of one batch request and sends the response when all have ended. Operations on different
/// keys run concurrently. The batch's operations on the same key run one at a time, in request order. Use this class
/// only on the event loop's thread.
final class BatchRun {
    private enum Limits {
        /// The most operations of one batch request that run at the same time.
        static let running = 128
        /// The size in bytes that the results of a batch request may reach. After that, the remaining reads of the
        /// batch are not carried out.
        static let resultBytes = 16 << 20
    }

    private let api: API
    private let exchange: Exchange
    private let table: TableState
    private let consistency: Consistency
    private let operations: [BatchOperation]
    private let warnings: [String]
    private let startedAtMilliseconds: UInt64
    private var results: [[UInt8]]
    private var resultBytes = 0
    /// The size of the largest item that the batch has read; nil before the first.
    private var largestItemBytes: Int?
    private var runningReads = 0
    /// The index of the next operation to take from the batch request. Each operation before this index has started, or
    /// is queued behind another operation on the same key.
    private var next = 0
    private var running = 0
    private var endedCount = 0
    /// For each item key, the indices of this batch request's operations that wait for an earlier one. Within one batch
    /// request, operations on the same key run one after another.
    private var waiting: [ItemKey: [Int]] = [:]
    /// The puts of the batch request that are collected in this loop iteration. They are then started together, which
    /// costs less than one by one.
    private var puts: [Int] = []
    /// Operations of the batch request that can start now, because the one before them on the same key has ended.
    private var released: [Int] = []
    private var isScheduled = false

    init(
        _ api: API, _ exchange: Exchange, _ table: TableState, _ consistency: Consistency,
        _ request: BatchRequest
    ) {
        self.api = api
        self.exchange = exchange
        self.table = table
        self.consistency = consistency
        operations = request.operations
        warnings = request.warnings
        startedAtMilliseconds = api.node.loop.nowMilliseconds
        results = Array(repeating: [], count: operations.count)
    }

    /// Starts further operations of the batch request, up to the number that may run at the same time. If the client
    /// has disconnected, the operations that have not started are dropped.
    func proceed() {
        isScheduled = false
        guard exchange.isOpen else { return }
        if endedCount == operations.count { return answer() }
        var started = 0
        while running < Limits.running, started < Limits.running, hasRoomForRead, let index = takeNext() {
            started += 1
            start(index)
        }
        startPuts()
    }

    /// Whether the items of the running reads are expected to take less memory than the results may.
    private var hasRoomForRead: Bool {
        runningReads * (largestItemBytes ?? api.node.configuration.maximumItemBytes) < Limits.resultBytes
    }

    private func takeNext() -> Int? {
        if let index = released.popLast() { return index }
        while next < operations.count {
            defer { next += 1 }
            let key = operations[next].key
            if waiting[key] == nil {
                waiting[key] = []
                return next
            }
            waiting[key]?.append(next)
        }
        return nil
    }

    private func start(_ index: Int) {
        running += 1
        if let failure = failureBeforeStart(of: operations[index]) { return end(index, failure) }
        let (member, key, trace) = (api.node.member, operations[index].key, exchange.context.beginStep())
        if let edit = operations[index].edit(maximumItemBytes: api.node.configuration.maximumItemBytes) {
            return start(edit, index, trace: trace)
        }
        let began = EventLoop.monotonicNanoseconds()
        switch operations[index].kind {
        case .get:
            runningReads += 1
            let answer = member.get(table: table, key: key, consistency: consistency, trace: trace) { [self] in
                endRead(index, $0, began: began)
            }
            if let answer { endRead(index, answer, began: began) }
        case .put where !trace.isRecorded: puts.append(index)
        case .put(let value):
            member.put(value, table: table, key: key, consistency: consistency, trace: trace) { [self] in
                endWrite(index, .put, $0, began: began)
            }
        case .delete:
            member.delete(table: table, key: key, consistency: consistency, trace: trace) { [self] in
                endWrite(index, .delete, $0, began: began)
            }
        }
    }

    /// Passes the puts collected from a client's batch request to the coordinator as one group. A put that is
    /// recorded in a trace is not collected, but started separately, so that it has spans of its own.
    private func startPuts() {
        guard !puts.isEmpty else { return }
        var indexes: [Int] = []
        swap(&indexes, &puts)
        let items = indexes.map { index in
            guard case .put(let value) = operations[index].kind else { preconditionFailure("a read is not a put") }
            return (key: operations[index].key, value: value)
        }
        let began = EventLoop.monotonicNanoseconds()
        api.node.member.put(
            items, table: table, consistency: consistency, trace: exchange.context.requestTrace.unrecorded
        ) { [self] in endWrite(indexes[$0], .put, $1, began: began) }
    }

    private func start(_ edit: ItemEdit, _ index: Int, trace: RequestTrace) {
        let identity = OperationIdentity(hash: api.random.next(), fingerprint: 0)
        api.edit(edit, table, operations[index].key, identity, exchange, trace: trace) { [self] in
            switch $0 {
            case .success((let version, _)): end(index, .ok) { $0.member("version") { $0.plain(version.appendHex) } }
            case .failure(let failure): end(index, failure)
            }
        }
    }

    /// The reason for which an operation of a batch request is not started: the time of the whole request has passed,
    /// or the results are too large already.
    private func failureBeforeStart(of operation: BatchOperation) -> Failure? {
        let timeout = api.node.configuration.operationTimeoutMilliseconds
        if api.node.loop.nowMilliseconds - startedAtMilliseconds >= timeout {
            let late = Unavailable(
                reason: .timedOut(afterMilliseconds: timeout), acks: 0, required: 1, outcome: .notApplied)
            return api.failure(late, .write)
        }
        guard case .get = operation.kind, resultBytes >= Limits.resultBytes else { return nil }
        return .resultsTooLarge(maximum: Limits.resultBytes)
    }
}

// Records the result of one operation of a batch request when the operation has ended.
extension BatchRun {
    private func endRead(_ index: Int, _ answer: Coordinator.ReadAnswer, began: UInt64) {
        count(.get, CoordinatorMetrics.Outcome(answer), began: began)
        runningReads -= 1
        switch answer {
        case .found where resultBytes >= Limits.resultBytes: end(index, .resultsTooLarge(maximum: Limits.resultBytes))
        case .found(let item):
            largestItemBytes = max(largestItemBytes ?? 0, item.value.count)
            end(index, .ok) {
                $0.member("version") { $0.plain(item.version.appendHex) }
                $0.member("item") { $0.raw { $0.append(contentsOf: item.value) } }
            }
        case .noItem: end(index, .noSuchItem)
        case .noTable: end(index, .noSuchTable(exchange.context.tableName))
        case .unavailable(let unavailable): end(index, api.failure(unavailable, .read))
        }
    }

    private func endWrite(
        _ index: Int, _ kind: ReceivedOperation.Kind, _ answer: Coordinator.WriteAnswer, began: UInt64
    ) {
        count(kind, CoordinatorMetrics.Outcome(answer), began: began)
        switch answer {
        case .done(let version): end(index, .ok) { $0.member("version") { $0.plain(version.appendHex) } }
        case .noItem: end(index, .noSuchItem)
        case .noTable: end(index, .noSuchTable(exchange.context.tableName))
        case .unavailable(let unavailable): end(index, api.failure(unavailable, .write))
        }
    }

    private func count(_ kind: ReceivedOperation.Kind, _ outcome: CoordinatorMetrics.Outcome, began: UInt64) {
        api.node.recorder.coordinator.countRequest(
            kind, consistency, outcome, nanoseconds: EventLoop.monotonicNanoseconds() - began)
    }

    private func end(_ index: Int, _ failure: Failure) {
        end(index, failure.status) { failure.writeMembers(to: &$0) }
    }

    private func end(_ index: Int, _ status: Status, _ write: (inout JSONWriter) -> Void) {
        let key = operations[index].key
        var json = JSONWriter()
        json.object {
            $0.member("key") { $0.text(key.bytes.span) }
            $0.member("status", Int(status.code))
            write(&$0)
        }
        results[index] = json.bytes
        resultBytes += json.bytes.count
        running -= 1
        endedCount += 1
        if waiting[key]?.isEmpty ?? true {
            waiting[key] = nil
        } else if let following = waiting[key]?.removeFirst() {
            released.append(following)
        }
        guard !isScheduled else { return }
        isScheduled = true
        api.node.loop.enqueue { [self] in proceed() }
    }

    private func answer() {
        let body = JSONWriter.line {
            $0.bytes.reserveCapacity(resultBytes + results.count + 16)
            $0.array("results", results) { json, result in json.raw { $0.append(contentsOf: result) } }
            $0.warnings(warnings)
        }
        exchange.answer(.ok, body)
    }
}

extension BatchOperation {
    /// The conditional write that carries out this operation of a batch request; nil for a read, and for a put or
    /// delete without conditions.
    fileprivate func edit(maximumItemBytes: Int) -> ItemEdit? {
        let action: ItemEdit.Action
        switch kind {
        case _ where preconditions.isEmpty: return nil
        case .get: return nil
        case .put(let value): action = .put(value)
        case .delete: action = .delete
        }
        return ItemEdit(action: action, preconditions: preconditions, maximumItemBytes: maximumItemBytes)
    }
}

extension API {
    /// The size in bytes above which the body of a batch request is parsed on a worker thread, because parsing it on
    /// the event loop would delay other requests.
    private static let largeBatchBytes = 16 * 1024

    func handleBatch(_ exchange: Exchange, _ context: RequestContext, table: Range<Int>) throws(Failure) {
        let consistency = try consistency(exchange)
        let table = try self.table(table, exchange, context).state
        guard exchange.head.method == .post else {
            return try start(BatchRequest(try BatchOperation.reads(in: context.query)), consistency, table, exchange)
        }
        try rejectConditions(exchange)
        let maximumItemBytes = node.configuration.maximumItemBytes
        let body = takeBody(exchange)
        guard body.count > Self.largeBatchBytes else {
            let request = try BatchRequest(body: body, maximumItemBytes: maximumItemBytes)
            return try start(request, consistency, table, exchange)
        }
        do {
            try node.workers.offload({
                Result { () throws(Failure) in
                    try BatchRequest(body: body, maximumItemBytes: maximumItemBytes)
                }
            }) { [self] result in
                guard exchange.isOpen else { return }
                do throws(Failure) {
                    try start(try result.get(), consistency, table, exchange)
                } catch {
                    exchange.fail(error)
                }
            }
        } catch {
            throw .tooBusy
        }
    }

    private func start(
        _ request: BatchRequest, _ named: Consistency?, _ table: TableState, _ exchange: Exchange
    ) throws(Failure) {
        let consistency = request.isStrong ? .strong : named
        if consistency == .eventual, let index = request.operations.firstIndex(where: { !$0.preconditions.isEmpty }) {
            throw .badOperation(index: index, .editIsStrong)
        }
        BatchRun(self, exchange, table, consistency ?? .eventual, request).proceed()
    }
}
