/// Writes rows of a backup to their replicas. Each row keeps its version, so a newer row of the same key stays, and to
/// restore a row twice does no harm. The rows are sent as repairs, because a replica refuses writes of clients that are
/// as old as a backup may be. Succeeds when a write quorum holds each row; anti-entropy copies them to other replicas.
final class RestoreOperation: Operation {
    private let rows: [Page.Entry]
    private let table: TableState
    private let context: OperationContext
    /// For each row, its replicas and those of them that have stored it.
    private let replicas: [ReplicaSet]
    private var holders: [[Holder]]
    private var pending = 0
    private var lastFailure: String?
    private var completion: ((Unavailable?) -> Void)?

    init(
        _ rows: [Page.Entry], _ table: TableState, _ context: OperationContext,
        completion: @escaping (Unavailable?) -> Void
    ) {
        self.rows = rows
        self.table = table
        self.context = context
        self.completion = completion
        replicas = rows.map { ReplicaSet(table: table, key: $0.key, in: context.roster) }
        holders = Array(repeating: [], count: rows.count)
    }

    var isFinished: Bool { completion == nil }

    func start() {
        for (index, row) in rows.enumerated() {
            for member in context.roster.takingWrites(of: replicas[index].members) {
                pending += 1
                context.call(member, .repair(table, row.key, row.item), over: .bulk) { [self] in
                    note($0, of: member, for: index)
                }
            }
        }
        if pending == 0 { finish(nil) }
    }

    func expire(afterMilliseconds timeout: UInt64) { finish(.timedOut(afterMilliseconds: timeout)) }

    func membersChanged() { finish(.tooFewReplicas(last: "the members of the cluster have just changed")) }

    private func note(_ answer: Result<PeerAnswer, PeerFailure>, of member: MemberIndex, for index: Int) {
        pending -= 1
        switch answer {
        case .success(.stored), .success(.storedByNonvoter), .success(.superseded), .success(.overtaken):
            holders[index].append(context.holder(member))
        case .success(let other): lastFailure = context.explain(other.explanation, of: member)
        case .failure(let failure): lastFailure = context.explain(failure.description, of: member)
        }
        if pending == 0, !isFinished { finish(nil) }
    }

    private func finish(_ reason: Unavailable.Reason?) {
        guard let completion = completion.take() else { preconditionFailure("a restore was answered twice") }
        let short = zip(replicas, holders).first { !$0.isQuorum(.write, of: $1.filter(context.isCurrent)) }
        let problem = short.map { replicas, holders in
            Unavailable(
                reason: reason ?? .tooFewReplicas(last: lastFailure), acks: holders.count,
                required: replicas.size(of: .write), outcome: .unknown)
        }
        context.scheduler.complete { completion(problem) }
    }
}
