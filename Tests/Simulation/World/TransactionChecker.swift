internal import Cluster
internal import HistoryChecker

/// Judges what the clients of transactions have seen. A client may never learn whether its transaction has committed,
/// so the checker watches the disks for resolutions.
final class TransactionChecker {
    final class Request {
        let number: Int
        var operation: SerialHistory.Operation
        var isTransaction = false
        /// How often it was sent without being told that it has no effect.
        var openSendings = 0
        var committedAs: OperationIdentity?

        init(_ number: Int, called: UInt64) {
            self.number = number
            operation = SerialHistory.Operation(called: called)
        }

        var trace: RequestTrace {
            RequestTrace(requestID: Array("\(number)".utf8), traceHigh: 3, traceLow: 1, spanID: 1, traceFlags: 1)
        }
    }

    private let world: World
    private let checker: InvariantChecker
    private var requests: [Request] = []
    private var attempts: [OperationIdentity: Request] = [:]

    init(_ world: World, _ checker: InvariantChecker) {
        self.world = world
        self.checker = checker
        checker.onConditionalWrite = { [weak self] in self?.watch($0) }
    }

    var answeredCount: Int { requests.count { $0.operation.returned != nil } }

    func begin() -> Request {
        requests.append(Request(requests.count + 1, called: world.now))
        return requests[requests.count - 1]
    }

    func end(_ request: Request, reading reads: [Int: Int] = [:]) {
        request.operation.reads = reads
        request.operation.returned = request.operation.returned ?? world.now
        world.note("request \(request.number) ends: \(Self.text(request.operation))")
    }

    private func watch(_ row: StoredItem) {
        if let owner = row.intent?.owner, let number = Int(String(decoding: owner.requestID, as: UTF8.self)) {
            attempts[OperationIdentity(ofTransaction: owner.id)] = requests[number - 1]
        }
        for step in row.lineage?.steps ?? [] {
            guard let request = attempts[step.identity], request.committedAs != step.identity else { continue }
            if request.committedAs != nil { checker.fail("transaction \(request.number) has taken effect twice") }
            request.committedAs = step.identity
            end(request, reading: request.operation.reads)
        }
    }

    func finish() {
        for request in requests where request.committedAs != nil && request.openSendings == 0 {
            checker.fail("transaction \(request.number) was refused, and has taken effect")
        }
        let counted = requests.filter { $0.operation.returned != nil || !$0.isTransaction && $0.openSendings > 0 }
        guard checker.failure == nil, let stuck = SerialHistory(counted.map(\.operation)).violation() else { return }
        checker.fail("no serial order explains this: \(Self.text(stuck))")
    }

    private static func text(_ operation: SerialHistory.Operation) -> String {
        let list = { (values: [Int: Int]) in values.map { "k\($0)=\($1)" }.sorted() }
        return "\(operation.called) to \(operation.returned ?? 0) us, read \(list(operation.reads)), "
            + "wrote \(list(operation.writes))"
    }
}
