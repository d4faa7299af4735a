/// Executes a conditional write of a client, or rewrites a key's newest item to decide whether an unfinished write took
/// effect. Gives up at the operation timeout. The calls to replicas are made by `FencedWrite`.
final class ConditionalWrite: Operation {
    private var write: FencedWrite?
    private var completion: ((Coordinator.ChangeAnswer) -> Void)?

    init(
        _ goal: FencedWrite.Goal, _ replicas: ReplicaSet, _ context: OperationContext,
        completion: @escaping (Coordinator.ChangeAnswer) -> Void
    ) {
        self.completion = completion
        write = FencedWrite(
            goal, replicas, context, within: .init(floor: .zero, deadline: context.scheduler.nextDeadline)
        ) { [self] in answer($0) }
    }

    var isFinished: Bool { completion == nil }

    func start() { write?.start() }

    func hedge() { write?.hedge() }

    func membersChanged() { write?.membersChanged() }

    func expire(afterMilliseconds timeout: UInt64) { write?.expire(afterMilliseconds: timeout) }

    private func answer(_ answer: Coordinator.ChangeAnswer) {
        write = nil
        guard let completion = completion.take() else { preconditionFailure("a conditional write was answered twice") }
        completion(answer)
    }
}
