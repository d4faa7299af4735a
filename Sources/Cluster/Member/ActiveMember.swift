/// The running state of a node once it is a member of a bootstrapped cluster: it exists only after bootstrap, while
/// `ClusterNode`, which owns it, exists for the whole life of the process.
///
/// Callbacks refer to it as `unowned`. That is safe, because it is never replaced and is freed only after the event
/// loop, which alone causes these callbacks, has been closed.
final class ActiveMember {
    let roster: MemberRoster
    let replica: Replica
    let coordinator: Coordinator
    let handoff: HintedHandoff
    let antiEntropy: AntiEntropy
    let purger: Purger
    private let timeouts: OperationTimeouts
    private let rowRepair: RowRepair
    private let agreement: ChangeAgreement
    /// Fetches the rows of the partitions that this node will hold after the change of the members that is under way;
    /// nil while no change is under way.
    private var catchUp: CatchUp?
    /// Collects the progress of the other members in the change of the members that is under way; nil while there is
    /// none.
    private(set) var progressPoll: CopyProgressPoll?
    private let release: PartitionRelease
    /// The last reported reason why a change of the members is not finished. It is kept so that the same reason is not
    /// reported twice in a row.
    private var notedProblem: String?
    /// Returns whether all other members are known to work with the present cluster record. A node that gets new
    /// partitions waits for that before it copies their rows.
    private let allHaveRecord: () -> Bool
    /// The store id of the data directory with which this node has completed a recovery after the loss of its disk, so
    /// that it does not recover again; nil if it has completed none.
    var recoveredStore: StoreID?
    private let membership: Membership
    private let dependencies: MemberDependencies
    private let pendingHints: PendingHints
    private let policy: MemberPolicy
    private let scheduler: OperationScheduler
    private let activity: ClientActivity
    private let links: PeerLinks
    private let router: PeerRouter

    /// Creates the running state of a member. `accepted` is the stored row with the next cluster record that this node
    /// has accepted, if there is one.
    init(
        _ record: ClusterRecord, accepted: [UInt8]?, membership: Membership, dependencies: MemberDependencies,
        allHaveRecord: @escaping () -> Bool
    ) {
        self.membership = membership
        self.allHaveRecord = allHaveRecord
        self.dependencies = dependencies
        let (clock, time) = (dependencies.clock, dependencies.time)
        let roster = MemberRoster(record, membership: membership, clock: clock, time: time)
        pendingHints = PendingHints(store: dependencies.store)
        policy = MemberPolicy(roster: roster, pendingHints: pendingHints, time: time)
        replica = Replica(
            store: dependencies.store, catalog: dependencies.tables,
            recentWrites: nil,
            fences: StandingFences(store: dependencies.store, clock: clock) { [roster] in roster.holds($0) },
            policy: policy, tracer: dependencies.tracer)
        scheduler = OperationScheduler(dependencies)
        let activity = ClientActivity(scheduler: scheduler, clock: clock)
        let isBusy = { activity.isBusy }
        links = PeerLinks(roster: roster, scheduler: scheduler, dependencies: dependencies)
        router = PeerRouter(
            roster: roster, replica: replica, links: links, scheduler: scheduler, tracer: dependencies.tracer)
        handoff = HintedHandoff(
            calls: router, pendingHints: pendingHints, dependencies: dependencies, isBusy: isBusy)
        coordinator = Coordinator(
            OperationServices(
                roster: roster, calls: router, scheduler: scheduler, handoff: handoff, dependencies: dependencies))
        antiEntropy = AntiEntropy(replica: replica, calls: router, dependencies: dependencies, isBusy: isBusy)
        purger = Purger(replica: replica, calls: router, dependencies: dependencies)
        timeouts = OperationTimeouts(roster, dependencies)
        rowRepair = RowRepair(replica: replica, calls: router, dependencies: dependencies)
        release = PartitionRelease(replica: replica, calls: router, dependencies: dependencies, isBusy: isBusy)
        agreement = ChangeAgreement(
            accepted: accepted, roster: roster, calls: router, membership: membership, dependencies: dependencies)
        self.roster = roster
        self.activity = activity
        agreement.unreadiness = { [unowned self] in
            self.catchUp?.problem ?? self.coordinator.services.fenceSupport.missingReport
        }
        agreement.progress = { [unowned self] in self.copyProgress }
        replica.agreement = agreement
        replica.onFenced = { dependencies.observer.noted(.fencing(.refused($0))) }
        useRecord()
    }

    var record: ClusterRecord { roster.record }

    /// The total size of the calls that wait to be sent to other nodes, in bytes, for the metrics.
    var waitingBytes: Int { links.waitingBytes }
}

extension ActiveMember {
    func tick() {
        links.expireWaiting()
        scheduler.tick()
        coordinator.services.admission.tick()
        handoff.tick()
        timeouts.tick()
        coordinator.services.fenceSupport.tick()
        replica.fences.holdOff.tick()
        for place in replica.fences.takeDue() { coordinator.settle(place) }
        rowRepair.tick()
        agreement.tick()
        progressPoll?.tick()
        release.tick()
        if !release.isWorking { catchUp?.tick() }
        if let problem = changeProblem, problem != notedProblem {
            notedProblem = problem
            dependencies.observer.noted(.changeWaits(problem))
        }
        if let recovery = policy.recovery {
            recovery.tick()
        } else {
            antiEntropy.tick()
            purger.tick()
        }
    }

    func endIteration() {
        repeat {
            scheduler.runEnqueued()
            links.flush()
        } while scheduler.hasEnqueued
    }

    var operationsRunning: Int { scheduler.operationsRunning }

    /// Called when a member answers again: its hints are sent first, and anti-entropy with it starts afterwards.
    func didRecover(_ nodeID: NodeID) {
        guard let member = roster.index(of: nodeID) else { return }
        pendingHints.didRecover(member)
        antiEntropy.didRecover(member)
    }
}

// Adding and removing members of the cluster: the steps that this node carries out.
extension ActiveMember {
    /// Makes this node work with the next cluster record, after a change of the members. Operations that are running
    /// begin again with the new members.
    func replaceRecord(by record: ClusterRecord) {
        roster.replaceRecord(by: record)
        links.membersChanged()
        coordinator.services.admission.membersChanged()
        antiEntropy.membersChanged()
        release.membersChanged()
        agreement.membersChanged()
        if let recovery = policy.recovery, recovery.phase != .complete {
            recover(afterRollback: recovery.isAfterRollback)
        }
        useRecord()
        scheduler.membersChanged()
    }

    private func useRecord() {
        if replica.recentWrites == nil, record.memberIndexes.count > 1 {
            replica.recentWrites = RecentWrites(
                clock: dependencies.clock, slots: dependencies.settings.recentWriteSlots)
        }
        catchUp?.cancel()
        (catchUp, progressPoll) = (nil, nil)
        guard record.next != nil else { return }
        catchUp = CatchUp(replica: replica, calls: router, dependencies: dependencies, allHaveRecord: allHaveRecord)
        progressPoll = CopyProgressPoll(calls: router, dependencies: dependencies)
    }

    /// Gives `ChangeAgreement`, which agrees with the other members on the next cluster record, two functions:
    /// `candidate` returns the description of a node that wants to join, and `onAgreed` brings the agreed record into
    /// force.
    func connectAgreement(
        candidate: @escaping (NodeID) -> NodeDescription?, onAgreed: @escaping (ClusterRecord) -> Void
    ) {
        agreement.candidate = candidate
        agreement.onAgreed = onAgreed
    }

    /// How far this node has copied the partitions that it gets by the change of the members that is under way.
    var copyProgress: CopyProgress { catchUp?.progress ?? CopyProgress() }

    /// Whether this node has copied everything that it needs for the change of the members to end.
    var isReadyForChange: Bool { catchUp?.problem == nil }

    /// Whether this node has paused the copying of partitions, because it may copy only a limited number of bytes per
    /// second.
    var isCopyingPaused: Bool { catchUp?.isPaused ?? false }

    /// Why the change of the members that is under way is not finished, as text for operators; nil if nothing is known
    /// to hold it up.
    var changeProblem: String? { agreement.problem ?? catchUp?.problem }

    /// Sends a request for a change of the members to the member that proposes cluster records. `completion` receives
    /// nil when the change has begun, and otherwise the reason why not.
    func request(_ change: MemberChange, completion: @escaping (_ refusal: String?) -> Void) {
        let proposer = record.proposer(without: roster.failedMember(removedBy: change))
        let name = record.members[proposer].nodeID
        router.call(
            proposer, .change(.request(change)), over: .bulk, trace: .none,
            timeoutMilliseconds: dependencies.settings.operationTimeoutMilliseconds
        ) { answer in
            switch answer {
            case .success(.stored): completion(nil)
            case .success(let answer): completion(answer.explanation)
            case .failure(let failure):
                completion(
                    "\(name), which proposes changes of the members, does not answer (\(failure)): start it again, or "
                        + "remove it if it has failed for good: `hedgehogctl remove-node \(name)`")
            }
        }
    }
}

// Recovery of this node after the loss or rollback of its disk.
extension ActiveMember {
    /// Starts recovery, or restarts it from the beginning, because this node's store is not the one that other members
    /// expect. `afterRollback` is true if the disk returned to an earlier state, and false if it is new and empty.
    func recover(afterRollback: Bool) {
        guard roster.selfIndex != nil else { return }
        membership.setOwn(isRecovering: true)
        // While the members are changing, a node copies in advance the rows of the partitions that it will hold
        // afterwards. The lost disk may have held such copies, so this node copies the rows again.
        if catchUp != nil { useRecord() }
        policy.recovery = Recovery(
            replica: replica, calls: router, dependencies: dependencies, isAfterRollback: afterRollback,
            onComplete: { [unowned self] in self.finishRecovery($0) })
    }

    /// Starts recovery if this node's store is not the one that the cluster record lists and was not recovered yet. A
    /// node that is only about to join needs none: it holds no partition yet, and copies everything before it does.
    func recoverIfReplaced(afterRollback: Bool) {
        guard policy.recovery == nil, membership.ownIsReplacement, recoveredStore != membership.own.storeID,
            let own = roster.selfIndex, record.current.members.contains(own)
        else { return }
        recover(afterRollback: afterRollback)
    }

    /// Ends the recovery after storing durably that it is complete, so that it does not start again after a restart.
    private func finishRecovery(_ finished: Recovery) {
        let store = membership.own.storeID
        dependencies.store.submit(.recovery, RecoveryRow.complete(store)) { [self] result in
            // While the end of this recovery was being stored, another recovery may have started. Then the node goes on
            // recovering.
            guard policy.recovery === finished else { return }
            guard result == .committed else { return recover(afterRollback: finished.isAfterRollback) }
            policy.recovery = nil
            recoveredStore = store
            membership.setOwn(isRecovering: false)
            dependencies.observer.noted(.recovered)
        }
    }

    var recoveryStatus: ClusterNode.RecoveryStatus? {
        guard let recovery = policy.recovery else { return nil }
        let (done, all) = recovery.progress
        return ClusterNode.RecoveryStatus(explanation: recovery.problem, wholePartitions: done, partitions: all)
    }

    /// Ends the running recovery and the repair of damaged rows at an operator's request, although data may be lost.
    /// Returns false if neither is running.
    func acceptDataLoss() -> Bool {
        let hadDamage = rowRepair.acceptLoss()
        guard let recovery = policy.recovery, recovery.phase != .complete else { return hadDamage }
        recovery.acceptLoss()
        return true
    }

    var knowsCatalog: Bool { policy.knowsCatalog }
}

// Answers and counts the calls that other nodes send in batches.
extension ActiveMember {
    /// Answers the calls of a batch from another member. Requires: this node has checked that the message is meant for
    /// it and comes from a member.
    func answer(_ batch: CallBatch, completion: @escaping ([UInt8]) -> Void) {
        guard let sender = roster.index(of: batch.envelope.sender) else {
            preconditionFailure("a batch was accepted from a node that is no member")
        }
        roster.learn(batch.envelope.replacements)
        if batch.calls.contains(where: { $0.trace != .none }) { activity.serve() }
        let gathering = Gathering<PeerAnswer>(count: batch.calls.count) { [roster] answers in
            completion(AnswerBatch(roster.envelope(to: sender), answers: answers).encoded)
        }
        let (clock, tracer) = (dependencies.clock, dependencies.tracer)
        var next = 0
        while next < batch.calls.count {
            let index = next
            if let (table, writes) = batch.puts(from: index) {
                next += writes.count
                answer(writes, in: table, of: batch.envelope.sender) { answers in
                    for (offset, answer) in answers.enumerated() { gathering.set(answer, at: index + offset) }
                }
                continue
            }
            next += 1
            let call = batch.calls[index]
            let began = clock.monotonicNanoseconds
            let work = tracer.begin(.serve(call.operation, sender: batch.envelope.sender), parent: call.trace)
            replica.answer(call.traced(by: work), of: sender) { [self] answer in
                tracer.end(work, .answered(answer))
                count(call, answer, since: began, as: work, of: batch.envelope.sender)
                gathering.set(answer, at: index)
            }
        }
    }

    /// Executes several puts of items in one table, which another node has sent, and answers them. No spans are
    /// recorded for these puts. Puts with the same result are counted in the metrics together.
    private func answer(
        _ writes: [ReplicaWrite], in table: TableState, of sender: NodeID, completion: @escaping ([PeerAnswer]) -> Void
    ) {
        let (clock, observer) = (dependencies.clock, dependencies.observer)
        let began = clock.monotonicNanoseconds
        replica.put(writes, in: table) { answers in
            let nanoseconds = clock.monotonicNanoseconds - began
            let succeeded = answers.count(where: \.isSuccess)
            for (count, isSuccess) in [(succeeded, true), (answers.count - succeeded, false)] where count > 0 {
                observer.received(
                    ReceivedOperation(
                        kind: .put, table: table, succeeded: isSuccess, nanoseconds: nanoseconds, trace: .none,
                        sender: sender, count: count))
            }
            completion(answers)
        }
    }

    private func count(
        _ call: PeerCall, _ answer: PeerAnswer, since began: UInt64, as work: RequestTrace, of sender: NodeID
    ) {
        guard let (kind, table) = call.counted else { return }
        dependencies.observer.received(
            ReceivedOperation(
                kind: kind, table: table, succeeded: answer.isSuccess,
                nanoseconds: dependencies.clock.monotonicNanoseconds - began, trace: work, sender: sender))
    }
}

extension PeerCall {
    /// The kind of operation and the table under which a call from another node is counted in the metrics; a request
    /// for a version counts as a get. Nil for calls that concern no single item, and for repairs that serve no client.
    fileprivate var counted: (ReceivedOperation.Kind, TableState)? {
        switch operation {
        case .get(let table, _), .version(let table, _): return (.get, table)
        case .put(let table, _, let item): return (item.isTombstone ? .delete : .put, table)
        case .repair(let table, _, let item):
            // Only repairs that serve a client's operation have a trace. Repairs by anti-entropy have none, and the
            // metrics of operations do not count them.
            guard trace != .none else { return nil }
            return (item.isTombstone ? .delete : .put, table)
        case .readTable, .writeTable, .page, .sums, .readCatalog, .compare, .leaves, .list, .promise, .purge, .fence,
            .settleFences, .change:
            return nil
        }
    }
}

extension CallBatch {
    /// Returns the successive calls from position `start` on that put items into one table, so that they can be
    /// executed together; nil if there are fewer than two. They end before a call whose trace is recorded, because it
    /// needs a span of its own.
    fileprivate func puts(from start: Int) -> (TableState, [ReplicaWrite])? {
        guard case .put(let table, _, _) = calls[start].operation else { return nil }
        var writes: [ReplicaWrite] = []
        for call in calls[start...] {
            guard case .put(table, let key, let item) = call.operation, !item.isTombstone, !call.trace.isRecorded,
                call.remainingMilliseconds > 0
            else { break }
            writes.append(ReplicaWrite(table: table.id, key: key, item: item))
        }
        return writes.count > 1 ? (table, writes) : nil
    }
}
