/// Runs a conditional write (`FencedWrite`), and gives up at the operation timeout. It is also used to clean up after
/// an interrupted write: the key's newest item is written again under a higher version, so that the interrupted write
/// cannot take effect later.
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
