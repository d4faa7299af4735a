/// Sends one version to replicas and counts those that hold it durably: the second round of a write, and the write-back
/// of a read. Answers that arrive after the result was reported are still counted.
final class WriteRound {
    enum Outcome: Equatable {
        case acknowledged
        /// So many replicas have refused the write that too few are left to acknowledge it. They hold a newer write of
        /// the key, or have promised a conditional write to refuse older ones; `by` is the highest version that they
        /// named. The newer item may or may not have been computed from the item of this write.
        case overtaken(by: Version)
        case tableDeleted
        /// Too many replicas have failed: the required acknowledgements can no longer arrive.
        case short(last: String?)
    }

    /// How a version is written to replicas: which acknowledgements are needed, and which replicas hold the item
    /// already.
    struct Options {
        let quorum: Quorum
        /// The replica whose acknowledgement the write waits for even if enough others have acknowledged; nil if there
        /// is none.
        var awaited: MemberIndex?
        /// Whether the write copies an item that a replica holds already, as a write-back does. Replicas accept such a
        /// copy even if they reject new writes of that age in order to purge tombstones.
        var isRepair = false
        /// The replicas that hold the item already. They count in the quorum, and the item is not sent to them.
        var knownHolders: [Holder] = []
        /// The write's share of each replica's limit for the bytes of unanswered client writes; nil for the write-back
        /// of a read, which is not limited.
        var room: WriteRoom?
    }

    /// Replicas that hold the version that is being written or a newer one: those that held it before the round began,
    /// and those that have acknowledged it.
    private(set) var holders: [Holder]
    /// The number of replicas that have stored this write or still may. At zero, the write can never take effect. A
    /// remote replica is counted even after it has rejected the write, because the network may deliver the request
    /// twice, and the duplicate may be accepted.
    private var undecided = 0
    private let replicas: ReplicaSet
    private let context: OperationContext
    private let item: StoredItem
    private let quorum: Quorum
    /// The replica whose acknowledgement the write still waits for; nil if there is none, and when it has answered.
    private var awaited: MemberIndex?
    private let isRepair: Bool
    /// Whether the write is eventual. Then replicas that hold the item of a newer conditional write count as
    /// acknowledgements, and so do replicas that do not count in read quorums yet.
    private let isEventual: Bool
    /// The replicas that have refused the write, because they hold a newer write of the key or expect a newer
    /// conditional one, and the highest version that they named.
    private var refusals: (members: [MemberIndex], by: Version) = ([], .zero)
    private let room: WriteRoom?
    private var pending: [MemberIndex] = []
    private var failures = ReplicaFailures()
    private var completion: ((Outcome) -> Void)?
    /// The replicas that did not acknowledge the write while it had not reached its quorum. Once it has, hints are
    /// stored for them. If the write fails, no hints are stored: its client knows of the failure, and anti-entropy
    /// copies what the write left behind.
    private var missed: [(member: MemberIndex, result: SendResult)] = []
    private var sentAt: UInt64 = 0

    init(
        _ replicas: ReplicaSet, _ context: OperationContext, item: StoredItem, _ options: Options,
        completion: @escaping (Outcome) -> Void
    ) {
        isRepair = options.isRepair
        isEventual = options.quorum == .eventual
        room = options.room
        self.replicas = replicas
        self.context = context
        self.item = item
        self.quorum = PlantedFault.ackBeforeW.isPlanted ? .eventual : options.quorum
        holders = options.knownHolders
        self.awaited = PlantedFault.ackBeforeReader.isPlanted ? nil : options.awaited
        self.completion = completion
    }

    /// Sends the item to all replicas of its key, except those that are known to hold it.
    func start() {
        let members = replicas.members(except: holders.map(\.member))
        let (table, key) = (replicas.table, replicas.key)
        let operation: PeerCall.Operation = isRepair ? .repair(table, key, item) : .put(table, key, item)
        sentAt = context.services.nowNanoseconds
        room?.leaveAll(except: members.filter { context.roster.liveness(of: $0).takesWrites })
        for member in members {
            if context.roster.liveness(of: member).takesWrites {
                pending.append(member)
                context.call(member, operation, over: .writes) { self.answered($0, by: member) }
            } else {
                if member == awaited { awaited = nil }
                failures.add(silence: context.explain("dead", of: member))
                context.count(item, of: table, to: member, .nodeDown, sentAt: nil)
                context.note(.targetDown(member))
                missed.append((member, .nodeDown))
            }
        }
        undecided = pending.count
        if pending.isEmpty { dropHints() }
        failIfQuorumImpossible()
    }

    /// Ends this round of an operation without a result, because the members of the cluster have changed and the
    /// operation begins again.
    func cancel() { completion = nil }

    /// The number of replicas that hold the item now, for traces and error texts. A replica whose disk was replaced
    /// since does not count.
    var acks: Int { holders.count(where: context.isCurrent) }

    private func holdsItem(_ member: MemberIndex) -> Bool {
        holders.contains { $0.member == member && context.isCurrent($0) }
    }

    /// Whether the replica has ever held the item, even if its disk was replaced since. Once a quorum has, hints are
    /// stored for the other replicas.
    private func hasHeldItem(_ member: MemberIndex) -> Bool { holders.contains { $0.member == member } }

    /// Whether the write can still take effect, because a replica holds it or may store it later.
    var mayTakeEffect: Bool { undecided > 0 }

    /// Reports the write as done without the answer of the replica that it waits for, as soon as enough other replicas
    /// have acknowledged.
    func stopAwaiting() {
        guard awaited.take() != nil, !isFinished else { return }
        finishIfAcknowledged()
    }

    private func answered(_ answer: Result<PeerAnswer, PeerFailure>, by member: MemberIndex) {
        pending.removeAll { $0 == member }
        if member == awaited { awaited = nil }
        room?.leave(member, isAnswered: answer.isAnswer)
        var result = SendResult.success
        let isOwn = member == context.roster.selfIndex
        switch answer {
        case .success(.superseded(by: let version))
        where version.isPurgeMark && (!item.isTombstone || PlantedFault.supersededByMarkRefused.isPlanted):
            // The replica has not stored this put: it has purged newer tombstones, and one of them may have been for
            // this key. Such a response counts towards the write quorum of a delete, but not of a put.
            failures.add(answer: context.explain("the key was deleted there", of: member))
        case .success(.overtaken(by: let version)) where !isEventual && !PlantedFault.overtakenCounts.isPlanted:
            refusals = (refusals.members + [member], max(refusals.by, version))
            // If this node's own replica refuses the write, it has certainly not stored it. A replica on another node
            // may have received the write twice, and have stored the first copy before the newer item arrived.
            if isOwn { undecided -= 1 }
        case .success(.storedByNonvoter) where !isEventual && !PlantedFault.nonvoterAcknowledges.isPlanted:
            failures.add(answer: context.explain("it does not vote yet", of: member))
        case .success(.stored), .success(.storedByNonvoter), .success(.superseded), .success(.overtaken):
            holders.append(context.holder(member))
        case .success(.fenced(by: let version)):
            refusals = (refusals.members + [member], max(refusals.by, version))
            undecided -= 1
            result = .failure
        case .success(.tableDeleted):
            undecided -= 1
            if !isFinished { finish(.tableDeleted) }
        case .success(let other):
            failures.add(answer: context.explain(other.explanation, of: member))
            if !other.mayHaveHappened, isOwn { undecided -= 1 }
            result = .failure
        case .failure(let failure):
            failures.add(silence: context.explain(failure.description, of: member))
            if !failure.mayHaveArrived { undecided -= 1 }
            result = .failure
        }
        context.count(item, of: replicas.table, to: member, result, sentAt: sentAt)
        if result == .failure, !isOwn { missed.append((member, result)) }
        if replicas.isQuorum(quorum, where: hasHeldItem) {
            keepHints()
        } else if pending.isEmpty {
            dropHints()
        }
        guard !isFinished else { return }
        finishIfAcknowledged()
        failIfQuorumImpossible()
    }

    private func finishIfAcknowledged() {
        guard replicas.isQuorum(quorum, where: holdsItem), awaited == nil else { return }
        context.note(.quorumReached(acks: acks, required: replicas.size(of: quorum)))
        finish(.acknowledged)
    }

    private func keepHints() {
        for (member, result) in missed {
            context.services.handoff.keep(
                item, of: replicas, for: member, missedBecause: result, trace: context.trace)
        }
        missed = []
    }

    private func dropHints() {
        for (member, result) in missed {
            let write = MissedWrite(
                target: member, result: result, isDelete: item.isTombstone, table: replicas.table,
                trace: context.trace)
            context.observer.noted(.missed(write, .writeFailed))
        }
        missed = []
    }

    private var isFinished: Bool { completion == nil }

    private func failIfQuorumImpossible() {
        guard !isFinished, !replicas.isQuorum(quorum, where: { holdsItem($0) || pending.contains($0) }) else { return }
        // The failure of the write is reported at the end of the loop iteration, because the method that began the
        // write may not have returned yet.
        let isOvertaken = !refusals.members.isEmpty
            && replicas.isQuorum(quorum) { holdsItem($0) || refusals.members.contains($0) || pending.contains($0) }
        context.enqueue { [self] in
            if !isFinished { finish(isOvertaken ? .overtaken(by: refusals.by) : .short(last: failures.text)) }
        }
    }

    private func finish(_ outcome: Outcome) {
        let completion = completion.take()
        completion?(outcome)
    }
}
