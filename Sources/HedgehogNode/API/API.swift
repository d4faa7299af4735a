internal import Base
internal import Cluster
internal import Compression
internal import HTTP
internal import HTTPServer
internal import Observability
internal import Reactor
internal import Storage

/// The HTTP API of one node: finds the route of each request, checks it, and calls the handler in the file that is
/// named after the resource. Parsing requests and sending answers in order is the server's task. Loop thread only.
final class API: RequestHandler {
    let node: NodeServices
    let scans = ScanQueue()
    let tableCounter: TableCounter
    private let scrapes: ScrapeQueue
    /// The number of running API requests for which this node asks other members for their metrics, status, hints or
    /// traces. When this number is at its limit, further requests of this kind are refused.
    var runningViews = 0
    var random: IdentifierGenerator
    /// The buffer in which the body of the last answer about an item was written, kept to save an allocation.
    var spareBody: [UInt8] = []
    /// The key of the last read. Its memory is reused for the next one unless an operation or the cache still has it.
    var spareKey: [UInt8] = []
    /// The query that was parsed last, with its text. Most clients repeat theirs, such as `consistency=strong`.
    private var lastQuery: (text: ArraySlice<UInt8>, parsed: Query) = ([], .none)
    private let observer: RequestObserver
    private let spans: RequestSpans

    init(node: NodeServices, observer: RequestObserver, spans: RequestSpans) {
        self.node = node
        self.observer = observer
        self.spans = spans
        scrapes = ScrapeQueue(ScrapeMetrics(registry: node.registry))
        tableCounter = TableCounter(
            timeoutMilliseconds: node.configuration.operationTimeoutMilliseconds,
            now: EventLoop.monotonicNanoseconds, tables: { [tables = node.tables] in tables.all.map(\.state) }
        ) { [member = node.member, loop = node.loop] table, completion in
            // [Otherwise: a node that waits for no peer counts all tables in one loop iteration.]
            member.liveCounts(table, trace: .none) { counts in loop.enqueue { completion(counts) } }
        }
        var system = SystemRandomNumberGenerator()
        random = IdentifierGenerator(seededBy: &system)
    }

    func maximumBodyBytes(for head: RequestHead) -> Int {
        if head.framing == .none { return 0 }
        // Every route accepts a small body, so the route need not be looked up for it.
        let smallestLimit = min(node.configuration.maximumItemBytes, Self.maximumCommandBytes)
        if case .length(let length) = head.framing, length <= smallestLimit { return smallestLimit }
        return maximumBodyBytes(of: Route(head))
    }

    private func maximumBodyBytes(of route: Route) -> Int {
        switch route {
        case .item, .items: return node.configuration.maximumItemBytes
        case .batch: return Self.maximumBatchBytes
        case .replicate, .gossip, .restore, .restoreRows: return TransportLimits.messageBytes
        default: return Self.maximumCommandBytes
        }
    }

    func streamsBody(of head: RequestHead) -> Bool {
        guard head.method == .post, case .importItems = Route(head) else { return false }
        return true
    }

    func handle(_ exchange: Exchange) {
        let route = Route(exchange.head)
        let context = begin(exchange, route: route)
        do {
            try admit(exchange, context)
            if exchange.head.method == .options, !route.isInternal { return answerPreflight(exchange, route) }
            try requireMethod(exchange.head.method, of: route)
            if let text = exchange.head.query { context.query = try query(text, exchange.head, of: route) }
            let isCompressed = try isCompressed(exchange.head)
            try requireCluster(of: route)
            if isCompressed, !streamsBody(of: exchange.head) { return try unpack(exchange, context) }
            try dispatch(exchange, context)
        } catch {
            node.access.countRefused(error)
            exchange.fail(error)
        }
    }

    private func admit(_ exchange: Exchange, _ context: RequestContext) throws(Failure) {
        guard context.route.servesOperatorCommands, node.verifier != nil, exchange.head.has(.xClusterSignature) else {
            return try node.access.admit(exchange, context)
        }
        // The signature also takes the place of a token for some tables. [Otherwise: the backup has only those.]
        if (try? node.access.admit(exchange, context)) != nil, context.client?.tablePrefix == nil { return }
        try requireOperator(exchange)
        context.client = nil
    }

    func refuse(_ exchange: Exchange, _ rejection: Rejection) {
        if rejection.leavesRouteKnown {
            begin(exchange, route: Route(exchange.head))
        } else {
            begin(exchange, route: .unknown, as: .invalid)
        }
        observer.rejected(rejection)
        exchange.fail(.rejected(rejection))
    }

    func exchangeDidFinish(_ exchange: Exchange) {
        observer.finished(exchange)
    }

    /// The largest request body, in bytes, of a command such as the creation of a table.
    private static let maximumCommandBytes = 64 * 1024
    private static let maximumBatchBytes = 8 << 20

    @discardableResult
    private func begin(_ exchange: Exchange, route: Route, as known: RequestOperation? = nil) -> RequestContext {
        let method = exchange.head.method
        let context = RequestContext(
            identity: RequestIdentity(
                of: exchange.head, readsTrace: node.configuration.tracing.readsTraceContext,
                readsBaggage: node.configuration.tracing.readsBaggage, using: &random),
            method: RequestMethod(of: exchange.head), route: route,
            operation: known ?? (method == .options ? .preflight : route.operation(method)))
        context.originFields = node.configuration.browsers.answerFields(for: exchange.head)
        context.workers = node.workers
        context.span = spans.begin(exchange, context.identity.trace, route: route, operation: context.operation)
        exchange.attachment = context
        return context
    }

    private func requireMethod(_ method: Method, of route: Route) throws(Failure) {
        if case .unknown = route { throw .noSuchPath }
        guard route.methods.contains(method) else {
            throw .methodNotAllowed(route.allowedMethods)
        }
    }

    private func requireCluster(of route: Route) throws(Failure) {
        if route.needsCluster { try requireMembership() }
    }

    func requireMembership() throws(Failure) {
        guard !node.member.isBootstrapped else { return }
        if node.member.hasLeft, let problem = node.clusterProblem { throw .hasLeft(problem) }
        throw .notBootstrapped(node.clusterProblem)
    }

    private func dispatch(_ exchange: Exchange, _ context: RequestContext) throws(Failure) {
        switch context.route {
        case .item(let table, let key), .increment(let table, let key):
            if exchange.head.method == .delete { try BodyMembers.atLeast([]).check(unread: exchange.body) }
            try handleItem(exchange, context, table: table, key: key)
        case .batch(let table): try handleBatch(exchange, context, table: table)
        case .importItems(let table): try handleImport(exchange, context, table: table)
        case .exportItems(let table): try handleExport(exchange, context, table: table)
        case .items(let table) where exchange.head.method == .post:
            try createItem(exchange, context, table: table)
        case .items(let table) where exchange.head.method == .delete:
            try BodyMembers.atLeast([]).check(unread: exchange.body)
            try deleteRange(exchange, context, table: table)
        case .items(let table), .clusterItems(let table): try handleScan(exchange, context, table: table)
        case .tables, .table, .tableCount: try handleTables(exchange, context)
        case .root, .health, .live, .ready, .openAPI: handleHealth(exchange, context)
        case .console: try handleConsole(exchange, file: nil)
        case .consoleFile(let name): try handleConsole(exchange, file: name)
        case .metrics: try handleMetrics(exchange, context, scrapes)
        case .clusterNodes where exchange.head.method == .post: try addNode(exchange)
        case .clusterNode(let node): try removeNode(exchange, node)
        case .memberChanges: try beginChange(exchange)
        case .changePlan: try planChange(exchange)
        case .memberChange where exchange.head.method == .put: try paceChange(exchange)
        case .memberChange: try cancelChange(exchange)
        case .serviceDiscovery, .clusterStatus, .clusterNodes, .clusterTableCounts, .replicaNodes:
            try handleCluster(exchange, context)
        case .memberView(let node, let view): try relay(exchange, to: node, view)
        case .replicationBacklog, .replayHints: try handleHints(exchange, context)
        case .traces: try handleTraces(exchange)
        case .replicate, .gossip, .abortBootstrap, .acceptDataLoss, .backUp, .restore, .restoreRows:
            try handleInternal(exchange, context)
        case .unknown: throw .noSuchPath
        }
    }

    /// Answers an OPTIONS request with the HTTP methods that its path accepts; for `OPTIONS *`, with those of all
    /// paths. If the request comes from an allowed origin, the answer also has the fields for a CORS preflight.
    private func answerPreflight(_ exchange: Exchange, _ route: Route) {
        let isServerWide = exchange.head.matches(exchange.head.path, "*")
        let methods: [Method] =
            isServerWide ? [.get, .head, .put, .post, .patch, .delete, .options] : route.allowedMethods
        exchange.answer(.noContent, []) { fields in
            fields.appendList("Allow", of: methods)
            guard node.configuration.browsers.allowsOrigin(of: exchange.head) else { return }
            fields.appendList("Access-Control-Allow-Methods", of: methods)
            fields.append("Access-Control-Allow-Headers: Authorization, Content-Encoding, Content-Type, ")
            fields.append("Idempotency-Key, If-Match, If-None-Match, X-Consistency, X-Request-ID, X-Trace-ID, ")
            fields.append("baggage, traceparent, tracestate\r\n")
            fields.append("Access-Control-Max-Age: 86400\r\n")
        }
    }

    /// Returns the table whose percent-encoded name is at `segment` in the request's path. Also stores the table in
    /// `context`, for the request's metrics and log line. Throws if there is no such table.
    func table(_ segment: Range<Int>, _ exchange: Exchange, _ context: RequestContext) throws(Failure) -> LiveTable {
        if let table = node.tables.lastFound(at: segment, in: exchange.head.bytes) {
            context.table = table
            return table
        }
        let name = try decode(segment, exchange.head, "table name", .invalidTableName)
        guard let table = node.tables[name] else {
            if name.isDotSegment { throw .dotSegment(tableName: name) }
            if let invalid = invalidTableName(name) { throw .badTableName(invalid) }
            try requireCatalog()
            throw .noSuchTable(name)
        }
        context.table = table
        return table
    }

    /// Throws if this node has not yet received the table catalog from its peers. Until then, it cannot say for certain
    /// that a table does not exist.
    func requireCatalog() throws(Failure) {
        if !node.member.knowsCatalog { throw .catalogUnknown }
    }

    func failure(_ unavailable: Unavailable, _ quorum: Failure.Quorum) -> Failure {
        .unavailable(unavailable, quorum, missing: node.member.missingMembers)
    }

    /// Decodes a percent-encoded part of a request's path. If it is malformed, throws an error with the code `code`.
    /// The error's sentence uses `what` as the name of the part, such as "table name".
    func decode(
        _ range: Range<Int>, _ head: RequestHead, _ what: String, _ code: ErrorCode
    ) throws(Failure) -> [UInt8] {
        do {
            return try percentDecode(head.bytes.span.extracting(range))
        } catch {
            throw .badEncoding(what, code)
        }
    }

    /// Returns the body of an HTTP request without copying it. The request is left with an empty body.
    func takeBody(_ exchange: Exchange) -> [UInt8] {
        var body: [UInt8] = []
        swap(&body, &exchange.body)
        return body
    }

    /// Parses the query of a request. Throws if it has a parameter that the route does not know. Such a parameter is
    /// probably misspelled, and ignoring it would do harm: a scan without its cursor never ends, and a write without
    /// its consistency is weaker than intended.
    private func query(_ text: Range<Int>, _ head: RequestHead, of route: Route) throws(Failure) -> Query {
        if head.bytes[text] != lastQuery.text {
            do {
                lastQuery = (Array(head.bytes[text])[...], try Query(text, in: head.bytes))
            } catch {
                throw .badEncoding("query", .invalidParameter)
            }
        }
        let query = lastQuery.parsed
        let known = route.parameters(of: head.method)
        for parameter in query.parameters where !known.contains(where: { parameter.name.span.equals($0) }) {
            throw .unknownParameter(parameter.name, allowed: known.map { "\($0)" })
        }
        return query
    }

    /// Returns whether the body of a request is compressed with gzip. Throws an error that names the cause if it is
    /// compressed in another way. [Otherwise: the client gets a misleading error about invalid JSON.]
    func isCompressed(_ head: RequestHead) throws(Failure) -> Bool {
        guard head.framing != .none, case .single(let range) = head.values(of: .contentEncoding) else { return false }
        let given = String(repairing: head.bytes.span.extracting(range))
        switch given.lowercased() {
        case "identity": return false
        case "gzip", "x-gzip": return true
        default: throw .unsupportedEncoding(given)
        }
    }

    /// Unpacks the body of a request on a worker thread and then handles the request. The limit for the body's size
    /// applies to the unpacked body as well, so that a small compressed body cannot fill the node's memory.
    private func unpack(_ exchange: Exchange, _ context: RequestContext) throws(Failure) {
        let (body, maximumBytes) = (takeBody(exchange), maximumBodyBytes(of: context.route))
        do {
            try node.workers.offload({
                Result { () throws(GzipError) in try Gzip.unpack(body, maximumBytes: maximumBytes) }
            }) { [self] result in
                guard exchange.isOpen else { return }
                do throws(Failure) {
                    exchange.body = try result.mapError { Failure($0) }.get()
                    try dispatch(exchange, context)
                } catch {
                    exchange.fail(error)
                }
            }
        } catch {
            throw .tooBusy
        }
    }

    private func invalidTableName(_ name: [UInt8]) -> NameError? {
        do {
            _ = try TableName(validating: name)
            return nil
        } catch {
            return error
        }
    }
}

extension Rejection {
    /// Whether the HTTP server knew the request's path when it rejected the request. If so, the metrics count the
    /// request under its route.
    fileprivate var leavesRouteKnown: Bool {
        switch self {
        case .malformed(.framing(.bodyTooLarge)), .malformed(.framing(.lengthRequired)),
            .malformed(.field(.unknownExpectation)):
            true
        case .bodyTooSlow: true
        case .malformed, .timedOut, .bodyCut, .overloaded, .bodyBudgetExceeded: false
        }
    }
}
