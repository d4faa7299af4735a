internal import Base
internal import Cluster
internal import Document
internal import HTTP
internal import HTTPServer
internal import Observability
internal import Reactor

// The handlers of requests for one item.
extension API {
    func handleItem(
        _ exchange: Exchange, _ context: RequestContext, table: Range<Int>, key: Range<Int>
    ) throws(Failure) {
        let consistency = try consistency(exchange) ?? .eventual
        let table = try self.table(table, exchange, context)
        let key = try exchange.head.method == .get ? readKey(key, exchange.head) : itemKey(key, exchange.head)
        let request = ItemRequest(exchange, table.state, key, consistency)
        switch exchange.head.method {
        case .put: try put(request)
        case .post: try increment(request)
        case .patch: try patch(request)
        case .delete: try delete(request)
        default: get(request)
        }
    }

    /// Saves an item under a new key, which this node chooses.
    func createItem(_ exchange: Exchange, _ context: RequestContext, table: Range<Int>) throws(Failure) {
        let consistency = try consistency(exchange) ?? .eventual
        let table = try self.table(table, exchange, context)
        try rejectConditions(exchange)
        let key = timeOrderedKey(using: &random)
        try put(ItemRequest(exchange, table.state, key, consistency, isNew: true))
    }

    func itemKey(_ segment: Range<Int>, _ head: RequestHead) throws(Failure) -> ItemKey {
        try ItemKey(ofRequest: try decode(segment, head, "key", .invalidKey))
    }

    /// Returns the key of a read, like `itemKey`. A short key without escapes usually needs no allocation.
    private func readKey(_ segment: Range<Int>, _ head: RequestHead) throws(Failure) -> ItemKey {
        let text = head.bytes.span.extracting(segment)
        guard text.count <= Self.spareKeyBytes, isFreeOfEscapes(text) else { return try itemKey(segment, head) }
        spareKey.removeAll(keepingCapacity: true)
        spareKey.append(text)
        return try ItemKey(ofRequest: spareKey)
    }

    /// The longest key that is put into the reused buffer. A cached item keeps the whole buffer of its key.
    private static let spareKeyBytes = 64

    /// Returns the consistency that the client has chosen in the query or in a header field; nil if it has not.
    func consistency(_ exchange: Exchange) throws(Failure) -> Consistency? {
        if let given = try exchange.context.query.single("consistency") { return try consistency("consistency", given) }
        switch exchange.head.values(of: .xConsistency) {
        case .absent: return nil
        case .single(let range): return try consistency("X-Consistency", Array(exchange.head.bytes[range]))
        case .repeated: throw .badParameter("X-Consistency", given: nil, allowed: "one value")
        }
    }

    private func consistency(_ name: String, _ given: [UInt8]) throws(Failure) -> Consistency {
        if given.span.equals("strong") { return .strong }
        if given.span.equals("eventual") { return .eventual }
        throw .badParameter(name, given: given, allowed: "strong or eventual")
    }
}

/// One HTTP request for an item: its parsed arguments, and the object through which the response is sent.
struct ItemRequest {
    let exchange: Exchange
    let table: TableState
    let key: ItemKey
    let consistency: Consistency
    /// Whether this node has chosen the key of the item, because the client has named none.
    let isNew: Bool
    /// The monotonic time, in nanoseconds, at which the operation on the item began. Its duration is measured from
    /// then.
    private var began = EventLoop.monotonicNanoseconds()

    fileprivate init(
        _ exchange: Exchange, _ table: TableState, _ key: ItemKey, _ consistency: Consistency, isNew: Bool = false
    ) {
        self.exchange = exchange
        self.table = table
        self.key = key
        self.consistency = consistency
        self.isNew = isNew
    }

    var trace: RequestTrace { exchange.context.requestTrace }

    var elapsedNanoseconds: UInt64 { EventLoop.monotonicNanoseconds() - began }

    /// A copy of this write request whose start time is now. It keeps the time that a worker thread spent validating
    /// the body out of the write's measured latency.
    var restartedTimer: ItemRequest {
        var request = self
        request.began = EventLoop.monotonicNanoseconds()
        return request
    }
}

// Reads.
extension API {
    private func get(_ request: ItemRequest) {
        let context = request.exchange.context
        context.allowsRevalidation = request.consistency == .eventual
        // Most reads are answered from memory and not traced. They need neither a trace context nor a callback.
        if context.span == nil, let answer = node.member.peek(request.key, in: request.table, request.consistency) {
            return finishGet(request, answer)
        }
        let answer = node.member.get(
            table: request.table, key: request.key, consistency: request.consistency, trace: request.trace
        ) { [self] in finishGet(request, $0) }
        if let answer { finishGet(request, answer) }
    }

    private func finishGet(_ request: ItemRequest, _ answer: Coordinator.ReadAnswer) {
        count(.get, request, CoordinatorMetrics.Outcome(answer))
        let exchange = request.exchange
        guard exchange.isOpen else { return }
        switch answer {
        case .noItem: exchange.fail(.noSuchItem)
        case .noTable: exchange.fail(.noSuchTable(exchange.context.tableName))
        case .unavailable(let unavailable): exchange.fail(failure(unavailable, .read))
        case .found(let item):
            if exchange.head.ifNoneMatchLists(item) {
                exchange.answer(.notModified, []) { $0.appendETag(item.version) }
            } else {
                withItemBody(request.key, #","item":"#, item.value.span) { body in
                    exchange.answer(.ok, body) { $0.appendETag(item.version) }
                }
            }
        }
    }

    /// Passes the JSON body of an answer about one item to `send`: an object with the item's key, followed by `text`
    /// and `value`. The body is written into a buffer that is reused for the next answer.
    private func withItemBody(
        _ key: ItemKey, _ text: StaticString, _ value: Span<UInt8> = Span(), send: ([UInt8]) -> Void
    ) {
        var body: [UInt8] = []
        swap(&body, &spareBody)
        body.removeAll(keepingCapacity: true)
        body.append(#"{"key":"#)
        body.appendJSONString(key.bytes)
        body.write(atMost: text.utf8CodeUnitCount + value.count + 2) { rest in
            rest.append(text)
            rest.append(value)
            rest.append("}\n")
        }
        send(body)
        if body.capacity <= Self.largeBodyBytes { spareBody = body }
    }

    private func count(
        _ operation: ReceivedOperation.Kind, _ request: ItemRequest, _ outcome: CoordinatorMetrics.Outcome
    ) {
        node.recorder.coordinator.countRequest(
            operation, request.consistency, outcome, nanoseconds: request.elapsedNanoseconds)
    }
}

// Writes.
extension API {
    /// The size in bytes above which a request body is checked for valid JSON on a worker thread, because the check
    /// would block the loop for too long.
    private static let largeBodyBytes = 64 * 1024

    private func put(_ request: ItemRequest) throws(Failure) {
        try rejectDotSegments(request)
        let conditions = try conditions(of: request)
        // The usual case needs no closures on the heap.
        if conditions == nil, request.exchange.body.count <= Self.largeBodyBytes {
            return save(try Self.checked(takeBody(request.exchange)), request)
        }
        try withBody(of: request, Self.checked) { [self] value, request in
            if let conditions {
                edit(request, .put(value), conditions, body: value)
            } else {
                save(value, request)
            }
        }
    }

    /// Returns the conditions under which a request may write, such as If-Match; nil if it has none. Throws if a
    /// request with conditions asks for eventual consistency.
    private func conditions(of request: ItemRequest) throws(Failure) -> WriteConditions? {
        let conditions = try WriteConditions(request.exchange.head)
        if conditions.isEmpty { return nil }
        try requireStrong(request)
        return conditions
    }

    /// Parses the body of a request and passes the result to `proceed`, unless the request is answered with an error
    /// before. A large body is parsed on a worker thread.
    func withBody<Parsed: Sendable>(
        of request: ItemRequest, _ parse: @escaping @Sendable ([UInt8]) throws(Failure) -> Parsed,
        then proceed: @escaping (Parsed, ItemRequest) -> Void
    ) throws(Failure) {
        let exchange = request.exchange
        let body = takeBody(exchange)
        guard body.count > Self.largeBodyBytes else { return proceed(try parse(body), request) }
        do {
            try node.workers.offload({ Result { () throws(Failure) in try parse(body) } }) { result in
                guard exchange.isOpen else { return }
                switch result {
                case .success(let parsed): proceed(parsed, request.restartedTimer)
                case .failure(let failure): exchange.fail(failure)
                }
            }
        } catch {
            throw .tooBusy
        }
    }

    static func checked(_ body: [UInt8]) throws(Failure) -> [UInt8] {
        do {
            return try JSONObject.check(body)
        } catch {
            throw .badJSON(error)
        }
    }

    private func save(_ value: [UInt8], _ request: ItemRequest) {
        node.member.put(
            value, table: request.table, key: request.key, consistency: request.consistency, trace: request.trace
        ) { [self] answer in
            count(.put, request, CoordinatorMetrics.Outcome(answer))
            finishWrite(request, answer, message: #","message":"item saved""#)
        }
    }

    private func delete(_ request: ItemRequest) throws(Failure) {
        if let conditions = try conditions(of: request) { return edit(request, .delete, conditions) }
        node.member.delete(
            table: request.table, key: request.key, consistency: request.consistency, trace: request.trace
        ) { [self] answer in
            count(.delete, request, CoordinatorMetrics.Outcome(answer))
            finishWrite(request, answer, message: #","message":"item deleted""#)
        }
    }

    private func finishWrite(_ request: ItemRequest, _ answer: Coordinator.WriteAnswer, message: StaticString) {
        let exchange = request.exchange
        guard exchange.isOpen else { return }
        switch answer {
        case .noItem: exchange.fail(.noSuchItem)
        case .noTable: exchange.fail(.noSuchTable(exchange.context.tableName))
        case .unavailable(let unavailable): exchange.fail(failure(unavailable, .write))
        case .done(let version):
            withItemBody(request.key, message) { body in
                exchange.answer(request.isNew ? .created : .ok, body) {
                    $0.appendETag(version)
                    if request.isNew { $0.appendLocation(of: request) }
                }
            }
        }
    }

    /// Rejects a write whose table name or key is `.` or `..`. Older versions stored such items, and they can still be
    /// read and deleted, but a client that normalises the paths of its requests cannot reach them.
    func rejectDotSegments(_ request: ItemRequest) throws(Failure) {
        let table = request.table.name.description.utf8
        if table.isDotSegment { throw .dotSegment(tableName: Array(table)) }
        if request.key.bytes.isDotSegment { throw .dotSegment(key: request.key.bytes) }
    }
}

extension [UInt8] {
    /// Appends the Location field for a new item. The table's name and the key are written as they are: neither has a
    /// character that a URL must escape.
    fileprivate mutating func appendLocation(of request: ItemRequest) {
        append(contentsOf: "Location: /api/v1/tables/\(request.table.name)/items/".utf8)
        append(contentsOf: request.key.bytes)
        append("\r\n")
    }
}

extension CoordinatorMetrics.Outcome {
    init(_ answer: Coordinator.ReadAnswer) {
        switch answer {
        case .found, .noItem, .noTable: self = .ok
        case .unavailable(let unavailable): self.init(unavailable)
        }
    }

    init(_ answer: Coordinator.WriteAnswer) {
        switch answer {
        case .done, .noItem, .noTable: self = .ok
        case .unavailable(let unavailable): self.init(unavailable)
        }
    }

    init(_ answer: Coordinator.ChangeAnswer) {
        switch answer {
        case .written, .unchanged, .repeated, .otherRequest, .noTable: self = .ok
        case .unsupported: self = .unavailable
        case .unavailable(let unavailable): self.init(unavailable)
        }
    }

    private init(_ unavailable: Unavailable) {
        switch unavailable.reason {
        case .timedOut: self = .timeout
        case .tooFewReplicas, .partitionUnavailable: self = .quorumFailed
        case .overloaded, .diskFull, .storage, .shuttingDown, .clock, .contended, .notReady:
            self = .unavailable
        }
    }
}

extension Collection<UInt8> {
    /// Whether a path segment is `.` or `..`, which URL libraries remove from paths (RFC 3986, 5.2.4).
    var isDotSegment: Bool { (1...2).contains(count) && allSatisfy { $0 == UInt8(ascii: ".") } }
}

/// A new key: a UUID of version 7 (RFC 9562, 5.7), which begins with the time in milliseconds since 1970. A clock that
/// is set back spoils the order of the keys, but not their uniqueness: 74 bits are random.
private func timeOrderedKey(using random: inout IdentifierGenerator) -> ItemKey {
    let time: UInt64 = EventLoop.wallMilliseconds() << 16
    let version: UInt64 = 0x7000
    let variant: UInt64 = 1 << 63
    var text: [UInt8] = []
    let (high, low) = (time | version | random.next() >> 52, variant | random.next() >> 2)
    text.write(atMost: 36) { $0.appendUUID(high: high, low: low) }
    return ItemKey(stored: text)
}
