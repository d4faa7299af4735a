internal import Cluster
internal import HistoryChecker

/// Sends the client requests of a simulation test with a fixed sequence of steps. All requests concern one item. They
/// are saved with their results, and this history is checked for consistency when the simulation ends.
final class ScriptedRequests {
    /// A request that a test script has sent to a simulated node. The script can wait for `answer`, which is nil until
    /// the node has answered.
    final class Request<Answer> {
        fileprivate(set) var answer: Answer?
    }

    private let world: World
    private let checker: InvariantChecker
    let subject: InvariantChecker.Subject
    /// Without receipts, an append is forgotten after 32 further changes.
    var leavesReceipts = true
    /// Only an append that skips the read can be offered.
    var start = ItemChange.Start.read
    var onIdentityUnused: (() -> Void)?
    var preparation: (any DecisionPreparation)?
    /// The puts and reads of the item that this test has sent, with their results as far as they are known. They are
    /// recorded for the consistency check.
    private var operations: [HistoryOperation] = []

    init(_ world: World, _ checker: InvariantChecker, _ table: TableState, key: String) {
        self.world = world
        self.checker = checker
        subject = InvariantChecker.Subject(table: table, key: ItemKey(stored: Array(key.utf8)))
    }

    /// The item as one node's disk holds it; nil if the disk has no row of it.
    func stored(on node: SimulatedNode) -> StoredItem? { node.disk.item(subject.table.id, subject.key) }

    func put(
        _ value: String, at node: SimulatedNode, _ consistency: Consistency = .strong
    ) -> Request<Coordinator.WriteAnswer> {
        let number = begin(.put(value), consistency)
        return send(to: node, consistency) { [self] member, pending, done in
            member.put(
                Array(value.utf8), table: subject.table, key: subject.key, consistency: consistency, trace: .none
            ) { [self] answer in
                checker.complete(pending, answer)
                switch answer {
                case .done: end(number, .put(value), .done)
                case .unavailable(let why) where why.outcome == .notApplied: end(number, .put(value), .notApplied)
                default: end(number, .put(value), .unknown)
                }
                done(answer)
            }
        }
    }

    /// Makes a conditional write that appends a text to the item's value.
    func append(_ text: String, at node: SimulatedNode) -> Request<Coordinator.ChangeAnswer> {
        let number = begin(.append(text), .strong)
        return send(to: node, .strong) { [self] member, pending, done in
            member.change(change(appending: text), table: subject.table, key: subject.key, trace: .none) {
                [self] answer in
                checker.complete(pending, answer)
                switch answer {
                case .written(let item, let replaced):
                    let value = String(decoding: item.value, as: UTF8.self)
                    let base = value == text ? nil : String(value.dropLast(text.count + 1))
                    if replaced?.text != base { checker.fail("\(value) is reported with a wrong earlier item") }
                    end(number, .change(from: base, to: value), .done)
                case .unavailable(let why) where why.outcome == .notApplied: end(number, .append(text), .notApplied)
                default: end(number, .append(text), .unknown)
                }
                done(answer)
            }
        }
    }

    /// Sends an earlier request to append `text` to the test item again, to another node, like a client that retries.
    /// The retry is not added to the history that is checked for linearizability, because the text must be appended
    /// only once.
    func appendAlso(_ text: String, at node: SimulatedNode) -> Request<Coordinator.ChangeAnswer> {
        let sentAt = world.now
        return send(to: node, .strong) { [self] member, pending, done in
            let change = change(appending: text, millisecondsUnread: (world.now - sentAt) / 1_000)
            member.change(change, table: subject.table, key: subject.key, trace: .none) { [self] answer in
                if case .repeated(_, let current) = answer {
                    checker.complete(pending, .unchanged(current, judged: current))
                } else {
                    checker.complete(pending, answer)
                }
                done(answer)
            }
        }
    }

    /// Makes the conditional write that appends `text` to the item. Each append in a test needs a text of its own,
    /// because the text also serves as the idempotency key, by which a repeated request is recognised.
    private func change(appending text: String, millisecondsUnread: UInt64 = 0) -> ItemChange {
        let hash = text.utf8.reduce(1) { $0 &* 257 &+ UInt64($1) }
        var change = ItemChange(
            identity: OperationIdentity(hash: hash, fingerprint: leavesReceipts ? 1 : 0),
            millisecondsUnread: millisecondsUnread
        ) { item in
            let base = item.map { String(decoding: $0.value, as: UTF8.self) }
            return .put(Array(AppendedText.appending(text, to: base).utf8))
        }
        change.start = start
        change.preparation = preparation
        change.onIdentityUnused = onIdentityUnused
        return change
    }

    func delete(at node: SimulatedNode) -> Request<Coordinator.WriteAnswer> {
        let number = begin(.delete, .strong)
        return send(to: node, .strong) { [self] member, pending, done in
            member.delete(table: subject.table, key: subject.key, consistency: .strong, trace: .none) { [self] answer in
                checker.complete(pending, answer)
                switch answer {
                case .done: end(number, .delete, .done)
                case .noItem: end(number, .read(nil), .done)
                case .unavailable(let why) where why.outcome == .notApplied: end(number, .delete, .notApplied)
                default: end(number, .delete, .unknown)
                }
                done(answer)
            }
        }
    }

    /// Deletes the item by a conditional write that begins with its read.
    func deleteByEdit(at node: SimulatedNode) -> Request<Coordinator.ChangeAnswer> {
        let number = begin(.delete, .strong)
        let change = ItemChange(identity: OperationIdentity(hash: world.random.next(), fingerprint: 0)) { _ in .delete }
        return send(to: node, .strong) { [self] member, pending, done in
            member.change(change, table: subject.table, key: subject.key, trace: .none) { [self] answer in
                checker.complete(pending, answer)
                if case .written = answer { end(number, .delete, .done) }
                done(answer)
            }
        }
    }

    /// Restores a row of a backup unless the item exists. For the history this is a conditional write.
    func restore(_ row: StoredItem, at node: SimulatedNode) -> Request<RestoreOutcome> {
        let action = HistoryOperation.Action.change(from: nil, to: String(decoding: row.value, as: UTF8.self))
        let number = begin(action, .strong)
        let request = Request<RestoreOutcome>()
        node.process?.enqueue { [self] in
            let rows = [Page.Entry(key: subject.key, item: row)]
            node.member?.coordinator.restore(rows, table: subject.table, .keep, trace: .none) { [self] report in
                switch report.outcomes[0] {
                case .storedWithVersion, .storedWithNewVersion: end(number, action, .done)
                case .identical, .different, .expired, .deferred: end(number, action, .notApplied)
                case .removed, .failed: end(number, action, .unknown)
                }
                request.answer = report.outcomes[0]
            }
        }
        return request
    }

    /// Records a delete whose coordinator has failed, so that the linearizability check treats the delete as one that
    /// may or may not have taken effect.
    func noteLostDelete() { _ = begin(.delete, .strong) }

    func noteLostPut(_ value: String) { _ = begin(.put(value), .strong) }

    func get(at node: SimulatedNode) -> Request<Coordinator.ReadAnswer> {
        let number = begin(.read(nil), .strong)
        return send(to: node, .strong) { [self] member, pending, done in
            let answered = { [self] (answer: Coordinator.ReadAnswer) in
                checker.complete(pending, answer)
                switch answer {
                case .found(let item): end(number, .read(String(decoding: item.value, as: UTF8.self)), .done)
                case .noItem: end(number, .read(nil), .done)
                case .noTable, .unavailable:
                    end(number, .read(nil), .unknown)
                    world.note("scripted read: \(answer.transcriptText)")
                }
                done(answer)
            }
            let answer = member.get(
                table: subject.table, key: subject.key, consistency: .strong, trace: .none, completion: answered)
            if let answer { answered(answer) }
        }
    }

    /// Adds all requests to the history of the item. Those that were never answered have an unknown outcome.
    func recordAll() {
        for operation in operations { checker.record(operation, of: subject) }
    }

    private func send<Answer>(
        to node: SimulatedNode, _ consistency: Consistency,
        _ operation: @escaping (ClusterNode, InvariantChecker.PendingOperation, @escaping (Answer) -> Void) -> Void
    ) -> Request<Answer> {
        let request = Request<Answer>()
        guard let process = node.process, let member = node.member else {
            checker.fail("a script sent a request to \(node.id), which is not running")
            return request
        }
        process.enqueue { [self] in
            operation(member, checker.begin(subject, on: process, of: member, consistency)) { request.answer = $0 }
        }
        return request
    }

    private func begin(_ action: HistoryOperation.Action, _ consistency: Consistency) -> Int {
        operations.append(
            HistoryOperation(
                client: operations.count, called: world.now, returned: nil, action: action, outcome: .unknown,
                isStrong: consistency == .strong))
        return operations.count - 1
    }

    private func end(_ number: Int, _ action: HistoryOperation.Action, _ outcome: HistoryOperation.Outcome) {
        let begun = operations[number]
        operations[number] = HistoryOperation(
            client: begun.client, called: begun.called, returned: world.now, action: action, outcome: outcome,
            isStrong: begun.isStrong)
        world.note("scripted request: \(operations[number])")
    }
}
