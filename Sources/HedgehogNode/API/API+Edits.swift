internal import Base
internal import Cluster
internal import Document
internal import HTTP
internal import HTTPServer
internal import Observability
internal import Reactor

// The handlers of writes that depend on the stored item (conditional writes), such as an increment. These writes always
// use strong consistency.
extension API {
    /// Applies the merge patch in the body of a PATCH request (RFC 7396).
    func patch(_ request: ItemRequest) throws(Failure) {
        try requireStrong(request)
        try rejectDotSegments(request)
        let conditions = try WriteConditions(request.exchange.head)
        let createsItem = try request.exchange.context.query.flag("upsert")
        guard request.exchange.head.hasMergePatch else { throw .notAMergePatch }
        try withBody(of: request, Self.parsePatch) { [self] body, request in
            edit(request, .patch(body.patch, createsItem: createsItem), conditions, body: body.text)
        }
    }

    private static func parsePatch(_ body: [UInt8]) throws(Failure) -> (patch: MergePatch, text: [UInt8]) {
        let text = try checked(body)
        do {
            return (try MergePatch(text), text)
        } catch {
            throw .invalidPatch(error)
        }
    }

    func increment(_ request: ItemRequest) throws(Failure) {
        try requireStrong(request)
        try rejectDotSegments(request)
        let conditions = try WriteConditions(request.exchange.head)
        let body = takeBody(request.exchange)
        edit(request, .increment(try JSONIncrement(requestBody: body)), conditions, body: body)
    }

    /// Throws if a request has a field such as If-Match, which depends on an item, although its path names no item.
    func rejectConditions(_ exchange: Exchange) throws(Failure) {
        guard try WriteConditions(exchange.head).isEmpty else { throw .conditionWithoutItem }
    }

    func requireStrong(_ request: ItemRequest) throws(Failure) {
        if try consistency(request.exchange) == .eventual { throw .editIsStrong }
    }

    /// Executes a client's conditional write and sends the response. The request body, `body`, is hashed to distinguish
    /// a retry from a different request with the same idempotency key.
    func edit(_ request: ItemRequest, _ action: ItemEdit.Action, _ conditions: WriteConditions, body: [UInt8] = []) {
        let identity = OperationIdentity(
            hash: conditions.idempotencyKey.map { xxh3($0.span) } ?? random.next(),
            fingerprint: action.fingerprint(of: body))
        let edit = ItemEdit(
            action: action, preconditions: conditions.preconditions,
            maximumItemBytes: node.configuration.maximumItemBytes, isRepeatable: conditions.idempotencyKey != nil)
        self.edit(edit, request.table, request.key, identity, request.exchange, trace: request.trace) { [self] answer in
            finish(request, edit, answer)
        }
    }

    /// Carries out one conditional write. On success, `completion` receives the version and the item that the write
    /// produced. That item is nil if the request is a retry of a write that already took effect, and a later write has
    /// replaced the item.
    func edit(
        _ edit: ItemEdit, _ table: TableState, _ key: ItemKey, _ identity: OperationIdentity, _ exchange: Exchange,
        trace: RequestTrace, completion: @escaping (Result<(version: Version, result: EditedItem?), Failure>) -> Void
    ) {
        let began = EventLoop.monotonicNanoseconds()
        // If another write changes the item meanwhile, the coordinator computes the conditional write again from the
        // newer item. If the last computation refuses the write, for example because a condition is false, the client
        // gets the reason.
        var refusal: ItemEdit.Refusal?
        let unread = edit.isRepeatable ? exchange.millisecondsUnread : nil
        let change = ItemChange(identity: identity, millisecondsUnread: unread) { item in
            do throws(ItemEdit.Refusal) {
                return try edit.result(on: item).value.map { .put($0) } ?? .delete
            } catch {
                refusal = error
                return .nothing
            }
        }
        node.member.change(change, table: table, key: key, trace: trace) { [self] answer in
            let metrics = node.recorder.coordinator
            metrics.countEdit(.init(edit.action), .init(answer))
            metrics.countRequest(
                edit.action.isDelete ? .delete : .put, .strong, CoordinatorMetrics.Outcome(answer),
                nanoseconds: EventLoop.monotonicNanoseconds() - began)
            completion(result(of: edit, answer, refusal, exchange))
        }
    }

    private func result(
        of edit: ItemEdit, _ answer: Coordinator.ChangeAnswer, _ refusal: ItemEdit.Refusal?,
        _ exchange: Exchange
    ) -> Result<(version: Version, result: EditedItem?), Failure> {
        switch answer {
        case .written(let item): return .success((item.version, edit.earlierResult(in: item)))
        case .repeated(let version, let current):
            let item = current?.equivalentVersions.contains(version) == true ? current : nil
            return .success((version, item.map(edit.earlierResult)))
        case .unchanged(let current):
            guard let refusal else {
                preconditionFailure("an edit was not written although nothing prevented it")
            }
            return .failure(.refused(refusal, current: current?.version, maximumItemBytes: edit.maximumItemBytes))
        case .otherRequest: return .failure(.idempotencyKeyReused)
        case .noTable: return .failure(.noSuchTable(exchange.context.tableName))
        case .unsupported(let reason): return .failure(.editsNotSupported(reason))
        case .unavailable(let unavailable): return .failure(failure(unavailable, .write))
        }
    }

    private func finish(
        _ request: ItemRequest, _ edit: ItemEdit, _ answer: Result<(version: Version, result: EditedItem?), Failure>
    ) {
        let exchange = request.exchange
        guard exchange.isOpen else { return }
        switch answer {
        case .failure(let failure): exchange.fail(failure)
        case .success((let version, let result)):
            let body = JSONWriter.line {
                $0.member("key") { $0.text(request.key.bytes.span) }
                switch edit.action {
                case .put:
                    $0.member("message", "item saved")
                    if let existed = edit.preconditions.requiredExistence { $0.member("created", !existed) }
                case .delete: $0.member("message", "item deleted")
                case .patch: $0.member("item") { $0.rawOrNull(result?.value) }
                case .increment: $0.member("value") { $0.rawOrNull(result?.sum.map { Array("\($0)".utf8) }) }
                }
            }
            exchange.answer(.ok, body) { $0.appendETag(version) }
        }
    }
}

extension CoordinatorMetrics.EditKind {
    fileprivate init(_ action: ItemEdit.Action) {
        self =
            switch action {
            case .put: .put
            case .delete: .delete
            case .patch: .patch
            case .increment: .increment
            }
    }
}

extension CoordinatorMetrics.EditOutcome {
    fileprivate init(_ answer: Coordinator.ChangeAnswer) {
        switch answer {
        case .written: self = .done
        case .unchanged, .otherRequest, .noTable: self = .refused
        case .repeated: self = .repeated
        case .unsupported: self = .failed
        case .unavailable(let unavailable):
            if unavailable.outcome == .unknown { self = .unknown } else {
                self = unavailable.reason == .contended ? .contended : .failed
            }
        }
    }
}

extension Preconditions {
    /// Whether an item must exist (true) or be absent (false) to meet the conditions of a write; nil if neither is
    /// required.
    fileprivate var requiredExistence: Bool? {
        if ifMatch != nil { return true }
        return ifNoneMatch == .any ? false : nil
    }
}

extension JSONWriter {
    fileprivate mutating func rawOrNull(_ text: [UInt8]?) {
        if let text { raw { $0.append(contentsOf: text) } } else { null() }
    }
}

extension RequestHead {
    /// Whether the body of this request is a JSON merge patch, according to its Content-Type.
    fileprivate var hasMergePatch: Bool {
        guard case .single(let range) = values(of: .contentType) else { return false }
        let type = String(repairing: bytes.span.extracting(range)).prefix { $0 != ";" && $0 != " " }
        return type.lowercased() == "application/merge-patch+json"
    }
}

extension JSONIncrement {
    /// Parses the body of a request to increment a number. `pointer` is the path of the number in the item, and `by` is
    /// added to it (1 if absent). If the item has no such number, `by` is added to `initial`.
    fileprivate init(requestBody body: [UInt8]) throws(Failure) {
        let text: [UInt8]
        do {
            text = try JSONObject.check(body)
        } catch {
            throw .badJSON(error)
        }
        var members: [String: ArraySlice<UInt8>] = [:]
        for (quotedName, value) in JSONMembers(text[...]).all {
            let name = String(decoding: jsonStringContent(quotedName) ?? [], as: UTF8.self)
            guard ["pointer", "by", "initial"].contains(name), members.updateValue(value, forKey: name) == nil else {
                throw .invalidIncrement(#"it has the members "pointer", "by" and "initial", each at most once"#)
            }
        }
        guard let pointer = members["pointer"].flatMap(jsonStringContent).flatMap({ JSONPointer($0) }),
            !pointer.tokens.isEmpty
        else { throw .invalidIncrement(#""pointer" is the path to a number, such as "/visits" or "/pages/0/visits""#) }
        func integer(_ name: String) throws(Failure) -> Int64? {
            guard let text = members[name] else { return nil }
            guard let number = Int64(String(decoding: text, as: UTF8.self)) else {
                throw .invalidIncrement("\"\(name)\" is an integer of 64 bits with a sign")
            }
            return number
        }
        self.init(pointer: pointer, step: try integer("by") ?? 1, initial: try integer("initial"))
    }
}
