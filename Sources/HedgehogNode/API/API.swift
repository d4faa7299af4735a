internal import Compression
internal import DynamoAPI
internal import Storage

/// The HTTP API of one node: finds the route of each request, checks it, and calls its handler, which gets only
/// what it uses. Parsing requests and sending answers in order is the server's task. Loop thread only.
final class API: RequestHandler {
    private let node: NodeServices
    private let items: ItemRoutes
    private let bulk: BulkRoutes
    private let tables: TableRoutes
    private let indexes: IndexRoutes
    private let lookup: TableLookup
    private let events: ClientEvents
    private let dynamo: DynamoRoutes
    private let backups: BackupRoutes
    private let snapshots: SnapshotRoutes
    private let changes: MemberChangeRoutes
    private let cluster: ClusterRoutes
    private let internals: InternalRoutes
    private let relay: MemberRelay
    private let past: PastRoutes
    private let diagnosis: DiagnosisRoutes
    private let scrapes: ScrapeQueue
    private var random: IdentifierGenerator
    /// The query that was parsed last, with its text. Most clients repeat theirs, such as `consistency=strong`.
    private var lastQuery: (text: ArraySlice<UInt8>, parsed: Query) = ([], .none)
    private let observer: RequestObserver
    private let spans: RequestSpans

    private let explainer: RequestExplainer
    /// The server that calls this handler, and knows the running requests.
    weak var server: Server?
    /// The loop's time until which requests wait for this node to meet its peers; nil once it has.
    private var startEnd: UInt64?
    private static let startMilliseconds: UInt64 = 2_000

    init(
        node: NodeServices, observer: RequestObserver, spans: RequestSpans, explainer: RequestExplainer,
        collector: EvidenceCollector
    ) {
        self.explainer = explainer
        startEnd = EventLoop.monotonicNanoseconds() / 1_000_000 + Self.startMilliseconds
        self.node = node
        self.observer = observer
        self.spans = spans
        let (configuration, member) = (node.configuration, node.member)
        lookup = TableLookup(node.tables) { member.knowsCatalog }
        events = ClientEvents(log: node.recorder.log) { [history = node.history] in history.record($0, then: $1) }
        let tableChanges = TableChanges(node.items, events)
        items = ItemRoutes(node.items, lookup, node.itemMemory)
        bulk = BulkRoutes(node.items, lookup, tableChanges, node.workers)
        tables = TableRoutes(
            node.items, lookup, tableChanges, loop: node.loop, partitions: node.partitions,
            confirmsDeletion: configuration.compatibility.confirmsTableDeletion)
        indexes = IndexRoutes(node.items, lookup, tableChanges, node.workers)
        dynamo = DynamoRoutes(
            node.items, lookup, node.access, node.lateWrites, node.registry, changes: tableChanges,
            host: node.dynamoHost)
        backups = BackupRoutes(
            member: member, items: node.items, tables: lookup, changes: tableChanges,
            metrics: node.recorder.coordinator)
        snapshots = SnapshotRoutes(member, lookup, events)
        changes = MemberChangeRoutes(member: member, loop: node.loop, events: events)
        cluster = ClusterRoutes(
            configuration: configuration, address: node.address, partitions: node.partitions, member: member,
            store: node.store, items: node.items, tables: node.tables, loop: node.loop)
        let senders = SenderCheck(
            verifier: node.verifier, plainSecret: configuration.compatibility.plainSecret,
            isOwnMachine: configuration.isOwnMachine, metrics: node.recorder.replication)
        internals = InternalRoutes(
            configuration: configuration, member: member, store: node.store, senders: senders, recorder: node.recorder,
            events: events, clusterSpans: node.clusterSpans, streamReaders: node.streamReaders,
            excludesPeers: configuration.excludesPeers,
            requiresPeerCertificate: configuration.tls?.requiresPeerCertificate == true)
        relay = MemberRelay(member, node.transport)
        past = PastRoutes(node: node, relay: relay, showsKeys: spans.showsKeys)
        diagnosis = DiagnosisRoutes(node: node, relay: relay, collector: collector, past: past)
        scrapes = ScrapeQueue(node.registry, node.workers)
        var system = SystemRandomNumberGenerator()
        random = IdentifierGenerator(seededBy: &system)
    }

    func maximumBodyBytes(for head: RequestHead) -> Int {
        if head.framing == .none { return 0 }
        // Every route accepts a small body, so the route need not be looked up for it.
        let smallestLimit = min(node.configuration.maximumItemBytes, Self.maximumCommandBytes)
        if case .length(let length) = head.framing, length <= smallestLimit { return smallestLimit }
        return DynamoHead(head) == nil ? maximumBodyBytes(of: Route(head)) : dynamo.maximumBodyBytes(for: head)
    }

    private func maximumBodyBytes(of route: Route) -> Int {
        switch route {
        case .item, .items: return node.configuration.maximumItemBytes
        case .snapshot: return SnapshotRoutes.maximumBodyBytes
        case .batch, .transactions: return Self.maximumBatchBytes
        case .replicate, .gossip, .restore, .restoreRows: return TransportLimits.messageBytes
        default: return Self.maximumCommandBytes
        }
    }

    func streamsBody(of head: RequestHead) -> Bool {
        guard head.method == .post, case .importItems = Route(head) else { return false }
        return true
    }

    func isVital(_ head: RequestHead) -> Bool {
        switch Route(head) {
        case .replicate, .gossip, .live, .ready, .health, .metrics, .findings, .clusterFindings, .evidence: true
        default: false
        }
    }

    func handle(_ exchange: Exchange) {
        if exchange.head.method == .post, let head = DynamoHead(exchange.head) {
            begin(exchange, head.route, head.counterpart)
            if isStarting { return hold(exchange) { self.dynamo.handle(exchange, head) } }
            return dynamo.handle(exchange, head)
        }
        let route = Route(exchange.head)
        if case .unknown = route, let head = DynamoHead(exchange.head, atAnyPath: true) {
            begin(exchange, head.route, head.counterpart)
            return dynamo.refusePath(exchange, head)
        }
        let context = begin(exchange, route: route)
        if case .transactions = route { context.hasUncheckedToken = exchange.head.has(.idempotencyKey) }
        if isStarting, waitsForStart(route) {
            // An empty body cannot be paused, and ends at once.
            let isEmpty = exchange.head.framing == .none || exchange.head.framing == .length(0)
            if isEmpty, streamsBody(of: exchange.head) { return handle(exchange, context, route) }
            return hold(exchange) { self.handle(exchange, context, route) }
        }
        handle(exchange, context, route)
    }

    private func handle(_ exchange: Exchange, _ context: RequestContext, _ route: Route) {
        do {
            try admit(exchange, context, route)
            if exchange.head.method == .options, !route.isInternal { return answerPreflight(exchange, route) }
            try requireMethod(exchange.head.method, of: route)
            if let text = exchange.head.query { context.query = try query(text, exchange.head, of: route) }
            if exchange.head.method != .get, route.needsCluster { try node.lateWrites.check(exchange) }
            let isCompressed = try exchange.isCompressed()
            if route.needsCluster, !node.member.isBootstrapped { try requireMembership() }
            if isCompressed, !streamsBody(of: exchange.head) { return unpackWithMemory(exchange, route) }
            try dispatch(exchange, route)
        } catch {
            node.access.countRefused(error)
            failUnlessOutdated(exchange, route, error)
        }
    }

    /// A node that starts alone on an empty disk first waits briefly for former peers, and a restarted member for the
    /// answers to its first heartbeats. Their clients wait with them.
    private var isStarting: Bool {
        guard let end = startEnd else { return false }
        if node.member.isFounding || node.member.isMeetingPeers && node.loop.nowMilliseconds < end { return true }
        startEnd = nil
        return false
    }

    private func waitsForStart(_ route: Route) -> Bool {
        !route.isInternal && (route.needsCluster || node.member.isFounding)
    }

    private func hold(_ exchange: Exchange, then resume: @escaping () -> Void) {
        let since = node.loop.nowMilliseconds
        exchange.pauseBody()
        let timer = Timer(loop: node.loop)
        let mark = node.notebook.begin(.phase(.admission), in: exchange.trace.ticket)
        timer.start(afterMilliseconds: 10, repeatMilliseconds: 10) { [self] in
            guard !isStarting || !exchange.isOpen else { return }
            timer.close()
            node.notebook.end(mark)
            exchange.heldMilliseconds += node.loop.nowMilliseconds - since
            exchange.resumeBody()
            if exchange.isOpen { resume() }
        }
    }

    private func failUnlessOutdated(_ exchange: Exchange, _ route: Route, _ failure: Failure) {
        let fail = { [node] (failure: Failure) in
            if case .changes = route { node.feeds.fail(exchange, failure) } else { exchange.fail(failure) }
        }
        guard let refresh = CatalogRefresh(after: failure, exchange, route) else { return fail(failure) }
        refresh.start(node.items, trace: exchange.trace) { [self] exists in
            guard exchange.isOpen else { return }
            do throws(Failure) {
                guard try exists.mapError(Failure.init).get() || failure.code == .changesGone else { throw failure }
                // The start of such a body is gone.
                if streamsBody(of: exchange.head) { throw Failure(.notReady, "the table is new here; try again") }
                try dispatch(exchange, route)
            } catch {
                fail(error)
            }
        }
    }

    private func admit(_ exchange: Exchange, _ context: RequestContext, _ route: Route) throws(Failure) {
        guard route.servesOperatorCommands, node.verifier != nil, exchange.head.has(.xClusterSignature) else {
            return try node.access.admit(exchange, context)
        }
        // The signature also takes the place of a token for some tables. [Otherwise: the backup has only those.]
        if (try? node.access.admit(exchange, context)) != nil, context.client?.tablePrefix == nil { return }
        try internals.senders.requireOperator(exchange)
        context.client = nil
    }

    func refuse(_ exchange: Exchange, _ rejection: Rejection) {
        observer.rejected(rejection)
        if let head = DynamoHead(exchange.head) {
            begin(exchange, head.route, head.counterpart)
            noteLackOfRoom(exchange, rejection) { head.counterpart }
            return dynamo.refuse(exchange, head, rejection)
        }
        if rejection.leavesRouteKnown {
            begin(exchange, route: Route(exchange.head))
        } else {
            begin(exchange, route: .unknown, as: .invalid)
        }
        noteLackOfRoom(exchange, rejection) { Route(exchange.head).operation(exchange.head.method) }
        exchange.fail(.rejected(rejection))
    }

    /// Lets a client's request count among the outcomes if the server had no connection or no memory for it.
    private func noteLackOfRoom(_ exchange: Exchange, _ rejection: Rejection, operation: () -> RequestOperation) {
        guard rejection.status == .serviceUnavailable, !exchange.head.path.isEmpty else { return }
        exchange.context.details.isOfRejectedClient = operation().isOfClients
        if case .overloaded = rejection { exchange.context.details.refusal = .tooManyConnections }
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
        let operation = known ?? (method == .options ? .preflight : route.operation(method))
        return begin(exchange, route.description(method), operation)
    }

    @discardableResult @inline(__always)
    private func begin(
        _ exchange: Exchange, _ route: consuming RouteDescription, _ operation: RequestOperation
    ) -> RequestContext {
        let identity = RequestIdentity(
            of: exchange.head, readsTrace: node.configuration.tracing.readsTraceContext,
            readsBaggage: node.configuration.tracing.readsBaggage, using: &random)
        let reception = Period(from: exchange.receivedAtNanoseconds, to: node.loop.nowMilliseconds * 1_000_000)
        let arrival = explainer.arrival(of: exchange, loopNanoseconds: reception.end)
        let span = spans.begin(
            exchange, identity.trace, route: route, operation: operation, arrivalNanoseconds: arrival)
        let context = RequestContext(
            identity: consume identity, method: RequestMethod(of: exchange.head), route: consume route,
            operation: operation, arrivalNanoseconds: arrival, notebook: node.notebook)
        context.noteReception(reception)
        context.originFields = node.configuration.browsers.answerFields(for: exchange.head)
        context.workers = node.workers
        context.span = span
        exchange.attachment = context
        return context
    }

    private func requireMethod(_ method: Method, of route: Route) throws(Failure) {
        if case .unknown = route { throw .noSuchPath }
        guard route.methods.contains(method) else {
            throw .methodNotAllowed(route.allowedMethods)
        }
    }

    private var requests: RequestRoutes {
        RequestRoutes(explainer: explainer, relay: relay, workers: node.workers, past: past) { [server] in
            server?.exchanges ?? []
        }
    }

    private var hints: HintRoutes { HintRoutes(ownID: node.configuration.nodeID, member: node.member, events: events) }

    private var traces: TraceRoutes {
        TraceRoutes(
            nodeID: node.configuration.nodeID, tracing: node.tracing, history: explainer.history, workers: node.workers)
    }

    private func requireMembership() throws(Failure) {
        if let failure = node.memberFailure { throw failure }
    }

    private func dispatch(_ exchange: Exchange, _ route: Route) throws(Failure) {
        let method = exchange.head.method
        if case .operator = route.requirement(method) { try internals.senders.requireOperator(exchange) }
        switch route {
        case .item(let table, let key), .increment(let table, let key):
            try items.handle(exchange, table: table, key: key)
        case .touch(let table, let key): try items.handle(exchange, table: table, key: key, touches: true)
        case .indexes(let table): try indexes.list(exchange, table: table)
        case .index(let table, let name), .query(let table, let name):
            try indexes.handle(exchange, table: table, name: name)
        case .changes(let table): try node.feeds.handle(exchange, try lookup.table(table, exchange))
        case .batch(let table): try bulk.batch(exchange, table: table)
        case .transactions: try TransactionRoutes(node.items, lookup, node.access, node.itemMemory).handle(exchange)
        case .importItems(let table): try bulk.importItems(exchange, table: table)
        case .exportItems(let table): try bulk.scan(exchange, table: table, as: .lines)
        case .items(let table) where method == .post: try items.create(exchange, table: table)
        case .items(let table) where method == .delete: try bulk.deleteRange(exchange, table: table)
        case .items(let table), .clusterItems(let table): try bulk.scan(exchange, table: table, as: .page)
        case .tableCount(let table) where !exchange.context.query.parameters.isEmpty:
            try bulk.countRange(exchange, table: table)
        case .tables, .table, .tableCount: try tables.handle(exchange, route)
        case .root, .health, .live, .ready, .openAPI:
            HealthRoutes(nodeID: node.configuration.nodeID) { [node] in node.readinessChecks }.handle(exchange, route)
        case .console: try ConsoleRoutes.handle(exchange, file: nil)
        case .consoleFile(let name): try ConsoleRoutes.handle(exchange, file: name)
        case .metrics: try scrapes.admit(exchange)
        case .clusterNodes where method == .post:
            try requireMembership()
            try changes.addNode(exchange)
        case .clusterNode(let node): try changes.removeNode(exchange, node)
        case .memberChanges: try changes.beginChange(exchange)
        case .changePlan: try changes.planChange(exchange)
        case .memberChange where method == .put: try changes.paceChange(exchange)
        case .memberChange: try changes.cancelChange(exchange)
        case .serviceDiscovery:
            // Its list would be that of its last day as a member.
            if node.member.hasLeft { try requireMembership() }
            cluster.answerServiceDiscovery(exchange)
        case .clusterStatus: cluster.answerStatus(exchange)
        case .clusterNodes: cluster.answerNodes(exchange)
        case .clusterTableCounts: cluster.answerTableCounts(exchange)
        case .replicaNodes: try cluster.answerReplicaNodes(exchange)
        case .memberView(let node, let view): try relay.relay(exchange, to: node, view)
        case .replicationBacklog, .replayHints: try hints.handle(exchange, route)
        case .traces: try traces.handle(exchange)
        case .settings: try SettingsRoutes(node: node, relay: relay).handle(exchange, asksMembers: false)
        case .clusterSettings: try SettingsRoutes(node: node, relay: relay).handle(exchange, asksMembers: true)
        case .past(let view): try past.handle(exchange, view)
        case .requests: try requests.handle(exchange, asksMembers: false)
        case .clusterRequests: try requests.handle(exchange, asksMembers: true)
        case .findings: try diagnosis.answerHealth(exchange, asksMembers: false)
        case .clusterFindings: try diagnosis.answerHealth(exchange, asksMembers: true)
        case .evidence: diagnosis.answerEvidence(exchange)
        case .top: try diagnosis.answerTop(exchange, observer.traffic, showsKeys: spans.showsKeys, asksMembers: false)
        case .clusterTop:
            try diagnosis.answerTop(exchange, observer.traffic, showsKeys: spans.showsKeys, asksMembers: true)
        case .replicate: try internals.receive(exchange, over: .writes, isDraining: node.isDraining)
        case .gossip: try internals.receive(exchange, over: .gossip, isDraining: node.isDraining)
        case .abortBootstrap: try internals.abortBootstrap(exchange)
        case .acceptDataLoss: try internals.acceptDataLoss(exchange)
        case .snapshot: try handleSnapshot(exchange)
        case .backUp: try backups.backUp(exchange)
        case .restore: try backups.restore(exchange)
        case .restoreRows: try backups.restoreRows(exchange)
        case .unknown: throw .noSuchPath
        }
    }

    /// The agent's token may not end the archive, because that also ends the alert about missing points.
    private func handleSnapshot(_ exchange: Exchange) throws(Failure) {
        let senders: SenderCheck = internals.senders
        let hasToken = exchange.context.client?.mayReadSnapshots == true
        if !hasToken { try senders.requireOperator(exchange) }
        try snapshots.handle(exchange) { () throws(Failure) in
            guard hasToken else { return }
            // Without a secret, `requireOperator` admits every client on this machine.
            if senders.verifier == nil { try node.access.require(.admin, on: [], exchange) }
            try senders.requireOperator(exchange)
        }
    }

    /// The most that the body can unpack to.
    private func unpackedLimit(_ exchange: Exchange, _ route: Route) -> Int {
        min(maximumBodyBytes(of: route), exchange.body.count * Gzip.highestRatio)
    }

    private func unpackWithMemory(_ exchange: Exchange, _ route: Route) {
        node.lateWrites.reserve(unpackedLimit(exchange, route), for: exchange) { [self] failure in
            if let failure { return exchange.fail(failure) }
            do throws(Failure) { try unpack(exchange, route) } catch { exchange.fail(error) }
        }
    }

    /// Unpacks the body of a request on a worker thread and then handles the request. The limit for the body's size
    /// applies to the unpacked body as well, so that a small compressed body cannot fill the node's memory.
    private func unpack(_ exchange: Exchange, _ route: Route) throws(Failure) {
        let reserved = unpackedLimit(exchange, route)
        try exchange.parseBody(loopBytes: 0) { [limit = maximumBodyBytes(of: route)] body throws(Failure) in
            do throws(GzipError) { return try Gzip.unpack(body, maximumBytes: limit) } catch { throw Failure(error) }
        } then: { [self] body throws(Failure) in
            exchange.body = body
            exchange.account(body.count - reserved)
            do throws(Failure) { try dispatch(exchange, route) } catch { failUnlessOutdated(exchange, route, error) }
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
            fields.append("Last-Event-ID, baggage, traceparent, tracestate, Amz-Sdk-Invocation-Id, Amz-Sdk-Request, ")
            fields.append("X-Amz-Content-Sha256, X-Amz-Date, X-Amz-Security-Token, X-Amz-Target, X-Amz-User-Agent\r\n")
            fields.append("Access-Control-Max-Age: 86400\r\n")
        }
    }

    /// Parses the query of a request. Throws if it has a parameter that the route does not know. Such a parameter is
    /// probably misspelled, and ignoring it would do harm: a scan without its cursor never ends, and a write without
    /// its consistency is weaker than intended.
    private func query(_ text: Range<Int>, _ head: RequestHead, of route: Route) throws(Failure) -> Query {
        if route.ignoresUnknownParameters { return (try? Query(text, in: head.bytes)) ?? .none }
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
}

extension NodeServices {
    /// The answer to requests that need a cluster, while this node is no member of one.
    var memberFailure: Failure? {
        guard !member.isBootstrapped else { return nil }
        if member.hasLeft, let problem = clusterProblem { return .hasLeft(problem) }
        return .notBootstrapped(clusterProblem)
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
