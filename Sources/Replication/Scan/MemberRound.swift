/// Sends a request about a whole table, such as a scan, to every member that serves reads, and collects the answers.
/// Members suspected of having failed are asked too, but are not waited for once at least one replica of every
/// partition has answered.
final class MemberRound<Value> {
    enum Outcome: Equatable {
        /// At least one replica of every partition has answered, so the answers cover the whole table.
        case covered
        case tableDeleted
        case uncovered(Unavailable.Reason)
    }

    /// Whether this query of all members needs an answer for every partition of the table. If true, it fails as soon as
    /// all replicas of one partition have failed. If false, it waits for the remaining members and returns a partial
    /// result.
    private let isAllOrNothing: Bool
    private var answers: [Value?]
    private let context: OperationContext
    private let operation: PeerCall.Operation
    private let value: (PeerAnswer) -> Value?
    private var pending: Set<MemberIndex> = []
    private var awaited: Set<MemberIndex> = []
    private var failures = ReplicaFailures()
    private var isOverloaded = false
    private var completion: ((Outcome, [Value?]) -> Void)?

    /// Prepares a request about a whole table, such as a scan, which `start` sends to all members. `value` extracts the
    /// result from a member's answer, or returns nil if the answer is unexpected or invalid. `completion` receives the
    /// results in the order of the cluster's member list, with nil for a member that gave none.
    init(
        _ operation: PeerCall.Operation, _ context: OperationContext, isAllOrNothing: Bool,
        value: @escaping (PeerAnswer) -> Value?, completion: @escaping (Outcome, [Value?]) -> Void
    ) {
        self.isAllOrNothing = isAllOrNothing
        self.operation = operation
        self.context = context
        self.value = value
        self.completion = completion
        answers = Array(repeating: nil, count: context.roster.record.members.count)
    }

    /// Sends the call, such as one for a table's item counts, to every member that is neither dead nor recovering from
    /// a lost disk. `completion` may be called before this method returns.
    func start() {
        let roster = context.roster
        for member in roster.record.memberIndexes {
            let liveness = roster.liveness(of: member)
            if liveness.answersReads { pending.insert(member) }
            if liveness == .alive { awaited.insert(member) }
        }
        // If all members are dead or still recovering their data, the operation fails here, before it sends any
        // request.
        finishIfDecided()
        guard completion != nil else { return }
        for member in pending.sorted() {
            context.call(member, operation, over: .bulk) { self.answered($0, by: member) }
        }
    }

    /// Stops waiting for responses to the request that was sent to all members, because the timeout has passed. The
    /// request still succeeds if at least one replica of every partition has responded.
    func expire(afterMilliseconds timeout: UInt64) {
        finish(unanswered == nil ? .covered : .uncovered(.timedOut(afterMilliseconds: timeout)))
    }

    /// Stops waiting for the members to answer this request. Later answers are ignored, and `completion` is never
    /// called.
    func cancel() {
        completion = nil
        answers = []
    }

    private func answered(_ answer: Result<PeerAnswer, PeerFailure>, by member: MemberIndex) {
        guard completion != nil else { return }
        pending.remove(member)
        awaited.remove(member)
        switch answer {
        case .success(.tableDeleted): return finish(.tableDeleted)
        case .success(let answer):
            answers[member] = value(answer)
            if answers[member] == nil { failures.add(answer: say(answer.explanation, of: member)) }
            if answer == .overloaded { isOverloaded = true }
        case .failure(let failure): failures.add(silence: say(failure.description, of: member))
        }
        finishIfDecided()
    }

    private func say(_ words: String, of member: MemberIndex) -> String {
        context.roster.record.memberIndexes.count == 1 ? words : "\(context.nodeID(of: member)): \(words)"
    }

    private func finishIfDecided() {
        guard pending.isEmpty || isAllOrNothing || awaited.isEmpty else { return }
        if pending.isEmpty || isAllOrNothing, let lost {
            finish(.uncovered(reason(lost)))
        } else if awaited.isEmpty, unanswered == nil {
            finish(.covered)
        }
    }

    /// `unanswered` is the first partition for which no replica has answered the table-wide request yet. `lost` is the
    /// first partition whose replicas have all failed to answer, so that the result cannot cover the whole table.
    private var unanswered: PartitionID? { firstPartition { self.answers[$0] == nil } }
    private var lost: PartitionID? { firstPartition { self.answers[$0] == nil && !self.pending.contains($0) } }

    /// Returns the first partition all of whose replicas satisfy `isTrue`, for example because none of them has
    /// answered, so that the items of the partition are missing. Nil if there is no such partition.
    private func firstPartition(where isTrue: (MemberIndex) -> Bool) -> PartitionID? {
        let roster = context.roster
        return roster.record.partitionIDs.first { roster.preferenceList(partition: $0).allSatisfy(isTrue) }
    }

    private func reason(_ partition: PartitionID) -> Unavailable.Reason {
        if isOverloaded { return .overloaded }
        if context.roster.record.memberIndexes.count == 1, let failure = failures.text { return .storage(failure) }
        return .partitionUnavailable(partition, last: failures.text)
    }

    private func finish(_ outcome: Outcome) {
        guard let completion = completion.take() else { return }
        let answers = answers
        // Releases the members' responses now to save memory, because this object stays allocated until its requests to
        // the slower members have ended too.
        self.answers = []
        completion(outcome, answers)
    }
}
