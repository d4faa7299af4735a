/// Asks the replicas of a key to refuse all writes that are older than a conditional write, until so many have agreed
/// that no older write can reach its quorum any more: the second of a conditional write's three rounds. The newest item
/// that these replicas hold is then the one to compute the new value from.
final class FenceRound {
    enum Outcome {
        /// Enough replicas refuse older writes now. Contains the item that the conditional write replaces; nil if the
        /// replicas certainly hold nothing.
        case granted(StoredItem?)
        /// Replicas did not promise to refuse older writes, because a newer write of the key is stored or under way.
        /// The version of that write is at least the given one.
        case fenced(by: Version)
        case tableDeleted
        case short(last: String?)
    }

    private struct Grant {
        /// The replica that has promised to refuse older writes. If its disk is replaced afterwards, the promise no
        /// longer counts.
        let holder: Holder
        let item: StoredItem?
        let isRecovering: Bool
    }

    private let replicas: ReplicaSet
    private let context: OperationContext
    private let request: FenceRequest
    /// The item that the coordinator has read before it asked the replicas to refuse older writes; nil if it has read
    /// none.
    private let known: StoredItem?
    private var grants: [Grant] = []
    private var refusedBy: Version?
    private var pending: [MemberIndex] = []
    private var failures = ReplicaFailures()
    private var completion: ((Outcome) -> Void)?

    init(
        _ replicas: ReplicaSet, _ context: OperationContext, _ request: FenceRequest, known: StoredItem?,
        completion: @escaping (Outcome) -> Void
    ) {
        self.replicas = replicas
        self.context = context
        self.request = request
        self.known = known
        self.completion = completion
    }

    func start() {
        pending = replicas.members.filter { context.roster.liveness(of: $0).takesWrites }
        if let dead = replicas.members.first(where: { !pending.contains($0) }) {
            failures.add(silence: context.explain("dead", of: dead))
        }
        for member in pending {
            context.call(member, .fence(replicas.table, replicas.key, request), over: .writes) {
                self.answered($0, by: member)
            }
        }
        failIfQuorumImpossible()
    }

    /// Stops waiting for the replicas' promises to refuse older writes, because the conditional write that needs them
    /// has ended or begins again with other replicas.
    func cancel() { completion = nil }

    private func answered(_ answer: Result<PeerAnswer, PeerFailure>, by member: MemberIndex) {
        pending.removeAll { $0 == member }
        switch answer {
        case .success(.granted(let grant)):
            let item = if case .item(let item) = grant.held { item } else { known }
            grants.append(Grant(holder: context.holder(member), item: item, isRecovering: grant.isRecovering))
        case .success(.fenced(let version)): refusedBy = max(refusedBy ?? .zero, version)
        case .success(.tableDeleted): return finish(.tableDeleted)
        default: failures.add(answer) { context.explain($0, of: member) }
        }
        guard !isFinished else { return }
        if isGranted { finish(.granted(newest)) } else { failIfQuorumImpossible() }
    }

    /// Whether enough replicas have promised to refuse older writes. Those that recover a lost disk may have stored a
    /// write and lost it again, so the others alone must share a replica with every write quorum.
    private var isGranted: Bool {
        let valid = grants.filter { context.isCurrent($0.holder) }
        if PlantedFault.fenceAtOne.isPlanted { return !valid.isEmpty }
        if PlantedFault.fenceOfOldMembers.isPlanted {
            return valid.count { replicas.serves($0.holder.member) } >= replicas.size(of: .fence)
        }
        let intact = valid.filter { !$0.isRecovering || PlantedFault.recoveringGrantCountsAlone.isPlanted }
        return replicas.isQuorum(.fence, of: valid.map(\.holder))
            && replicas.isQuorum(.everyWrite, of: intact.map(\.holder))
    }

    private var newest: StoredItem? {
        if PlantedFault.conditionOnLookOnly.isPlanted, let known { return known }
        return grants.compactMap(\.item).max { HeldVersion($1).replaces(HeldVersion($0)) }
    }

    private var isFinished: Bool { completion == nil }

    private func failIfQuorumImpossible() {
        let isPossible = !pending.isEmpty && replicas.isQuorum(.fence) { member in
            pending.contains(member) || grants.contains { $0.holder.member == member }
        }
        guard !isFinished, !isPossible else { return }
        context.enqueue { [self] in finish(refusedBy.map { .fenced(by: $0) } ?? .short(last: failures.text)) }
    }

    private func finish(_ outcome: Outcome) {
        let completion = completion.take()
        completion?(outcome)
    }
}
