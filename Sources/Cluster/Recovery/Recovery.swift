/// Recovers a node whose disk was lost or rolled back, so that its store is not the one its cluster knows. Until the
/// node holds again everything that it may have acknowledged, its replica does not count in read quorums. [Otherwise: A
/// and B acknowledge a write; A's disk is replaced; A and C form a read quorum and report that the key is absent.]
///
/// 1. It fetches table catalogs from enough members that one of them knows every deleted table. Until then it stores
///    nothing.
/// 2. It waits until all operations that may have counted acknowledgements of the old store have ended.
/// 3. It syncs each partition with enough other replicas that together they hold every acknowledged write, adopts the
///    timestamps up to which they have purged tombstones, and is recovered. Each of them first decides the conditional
///    writes that were unfinished when the wait ended, because the lost disk may have held promises for them.
///    [Otherwise: A and B promise to refuse writes older than a conditional write. A's disk is replaced, and A
///    acknowledges an older write. The conditional write arrives, and hides it.]
final class Recovery {
    enum Phase: Equatable {
        case catalog
        case waiting(untilMilliseconds: UInt64)
        case comparing
        case complete
    }

    /// Whether this node's disk was rolled back to an earlier state. False if the disk was lost and the new one is
    /// empty.
    let isAfterRollback: Bool
    private let startedAt: UInt64
    private let replica: Replica
    private unowned let calls: any PeerCalls
    private let dependencies: MemberDependencies
    private let clock: any TimeSource
    private let settings: MemberSettings
    private let timeouts: OperationTimeouts
    private let fenceSupport: FenceSupport
    private let onComplete: (Recovery) -> Void
    private(set) var phase = Phase.catalog
    /// The step or condition that the recovery is waiting for, as text for operators.
    private(set) var problem = "waiting for the first answer of a peer"
    /// The members whose table catalogs this node has fetched and stored, which is the first step of its recovery from
    /// the loss of its disk.
    private var catalogs: Set<MemberIndex> = []
    /// The names of all tables that other members know, from the catalogs that this node has fetched. After a rollback
    /// of the disk, an old table that is not among them is deleted.
    private var reportedNames: Set<TableName> = []
    /// For each partition, the peers with which this node has synced it, and the timestamp up to which each peer had
    /// purged tombstones.
    private var compared: [PartitionID: [MemberIndex: HybridTimestamp]] = [:]
    private let ownPartitions: [PartitionID]
    private var session: AntiEntropySession?
    /// The peer of the recovery's latest anti-entropy session, successful or not. The search for the next peer starts
    /// with the member after it, so that all peers get their turn.
    private var lastPeer: MemberIndex = -1
    /// Whether the recovery is waiting for answers of peers, or for a write to this node's own store. It begins no
    /// other step meanwhile.
    private var isStepping = false
    private var nextAt: UInt64 = 0
    /// The time, by the monotonic clock, at which all operations had ended that may have counted acknowledgements of
    /// the lost disk; 0 until then.
    private var waitedUntil: UInt64 = 0

    init(
        replica: Replica, calls: any PeerCalls, dependencies: MemberDependencies, isAfterRollback: Bool,
        onComplete: @escaping (Recovery) -> Void
    ) {
        self.isAfterRollback = isAfterRollback
        startedAt = dependencies.clock.monotonicMilliseconds
        self.replica = replica
        self.calls = calls
        self.dependencies = dependencies
        clock = dependencies.clock
        settings = dependencies.settings
        timeouts = OperationTimeouts(calls.roster, dependencies)
        fenceSupport = FenceSupport(calls.roster, dependencies)
        self.onComplete = onComplete
        ownPartitions = calls.roster.selfIndex.map(replica.policy.sharedPartitions) ?? []
    }

    var knowsCatalog: Bool { phase != .catalog }

    /// The progress of a recovery: the number of partitions that have caught up, including those that the anti-entropy
    /// session under way has completed, and the number of all partitions that this node must recover.
    var progress: (done: Int, of: Int) {
        let running = session.map { (peer: $0.peer, inSync: $0.outcome.inSync) }
        let done = ownPartitions.count { partition in
            if isCaughtUp(partition) { return true }
            guard let running, running.inSync[partition] != nil, compared[partition]?[running.peer] == nil
            else { return false }
            return isCaughtUp(partition, after: running.peer)
        }
        return (done, ownPartitions.count)
    }

    func tick() {
        let now = clock.monotonicMilliseconds
        if PlantedFault.emptyDiskVotes.isPlanted, phase != .complete { return finish() }
        guard now >= nextAt, !isStepping, session == nil else { return }
        nextAt = now + RecoveryLimits.againMilliseconds
        switch phase {
        case .catalog: askForCatalogs()
        case .waiting(let until):
            guard now >= until else { return }
            phase = .comparing
            waitedUntil = now
        case .comparing: compareNext()
        case .complete: break
        }
    }

    /// Ends the recovery at an operator's request: the missing data exists nowhere else, and the node shall serve what
    /// it has.
    func acceptLoss() {
        if phase != .complete { finish() }
    }

    private func finish() {
        phase = .complete
        onComplete(self)
    }

    /// The peers from which this node can recover its data: alive or suspect, and not recovering themselves.
    private var intact: [MemberIndex] {
        let roster = calls.roster
        return roster.record.memberIndexes.filter { $0 != roster.selfIndex && roster.liveness(of: $0).answersReads }
    }

    /// Begins a part of the recovery that sends `count` calls to peers. The caller passes the success of each call to
    /// the returned closure, and calls the closure once more when it has sent all calls. After that, `go` is told
    /// whether all calls succeeded.
    private func step(of count: Int, then go: @escaping (_ allDone: Bool) -> Void) -> (Bool) -> Void {
        isStepping = true
        // Besides the results of the calls to peers, one more is awaited: that all calls have been sent. Otherwise this
        // part of the recovery could end while calls are still being sent.
        var missing = count + 1
        var allDone = true
        return { [self] isDone in
            missing -= 1
            if !isDone { allDone = false }
            guard missing == 0 else { return }
            isStepping = false
            go(allDone)
        }
    }
}

// Step 1 of the recovery of a lost disk: fetch the table catalogs of enough members.
extension Recovery {
    private func askForCatalogs() {
        let record = calls.roster.record
        let asked = intact.filter { !catalogs.contains($0) }
        guard record.isQuorum(.complete, where: { catalogs.contains($0) || asked.contains($0) }) else {
            let required = record.size(of: .complete)
            return block("too few healthy members answer: the catalogs of \(required) members are needed")
        }
        let arrived = step(of: asked.count) { [self] _ in
            guard record.isQuorum(.complete, where: catalogs.contains) else { return }
            dropForgottenTables()
            beginWaiting()
        }
        for member in asked {
            calls.call(
                member, .readCatalog, over: .bulk, trace: .none,
                timeoutMilliseconds: settings.replicaTimeoutMilliseconds
            ) { [self] in merge($0, of: member, completion: arrived) }
        }
        arrived(true)
    }

    private func merge(
        _ answer: Result<PeerAnswer, PeerFailure>, of member: MemberIndex, completion: @escaping (Bool) -> Void
    ) {
        guard case .success(.catalog(let states)) = answer else {
            problem = "\(calls.roster.record.members[member].nodeID): \(answer.failureText)"
            return completion(false)
        }
        var missing = states.count + 1
        var allStored = true
        let arrived = { [self] (answer: PeerAnswer) in
            missing -= 1
            if answer != .stored { allStored = false }
            guard missing == 0 else { return }
            if allStored { catalogs.insert(member) }
            completion(allStored)
        }
        reportedNames.formUnion(states.map(\.name))
        for state in states { replica.catalog.adopt(state, completion: arrived) }
        arrived(.stored)
    }

    /// Deletes the tables of a rolled-back disk that no other member has, if they are so old that the others may have
    /// forgotten their deletion.
    private func dropForgottenTables() {
        guard isAfterRollback else { return }
        let catalog = replica.catalog.catalog
        for table in catalog.liveTables where !reportedNames.contains(table.name) && catalog.isOld(table) {
            let now = dependencies.time.milliseconds
            guard let deleted = catalog.deleting(table.name, nowMilliseconds: now) else { continue }
            replica.catalog.adopt(deleted) { _ in }
        }
    }

    /// Step 2 of the recovery of a lost disk: wait until all operations have ended that may have counted an
    /// acknowledgement of the lost store.
    private func beginWaiting() {
        problem = "waiting for operations that started before the disk was lost"
        phase = .waiting(untilMilliseconds: clock.monotonicMilliseconds + timeouts.allEndMilliseconds)
    }
}

// The recovery of a cluster whose disks were all restored from copies, so that no member has an intact disk from which
// the others could recover.
extension Recovery {
    static let adviceForRestoredCopies =
        "if the data directories of all members were restored from copies, stop all nodes and run "
        + "`hedgehogdb adopt-backup --data-dir DIR` on each directory"

    /// Advice for the operator of a cluster in which so many disks have lost writes that the nodes cannot recover from
    /// each other: the command that accepts the loss.
    static func adviceForSimultaneousLoss(_ node: NodeID) -> String {
        "if the other members have lost writes, too, as after a power failure of all under --sync interval, run "
            + "`hedgehogctl accept-data-loss \(node) --yes` on this node, and the same on each of them"
    }

    private func block(_ reason: String) {
        if isAfterRollback {
            problem = "\(reason); \(Self.adviceForRestoredCopies)"
            recoverIfAllAreEqual()
        } else {
            problem = comparisonsRequired > 0
                ? "\(reason); \(Self.adviceForSimultaneousLoss(settings.nodeID))" : reason
        }
    }

    /// Ends this node's recovery if every other member holds exactly the same rows. That is so when all disks were
    /// copied one after another while nothing was written, and all were restored from these copies. No data is missing
    /// then. But the members take their disks for rolled back: a disk that was copied later has recorded later starts
    /// of the members whose disks were copied before.
    ///
    /// It is safe to end the recovery. An acknowledged write was on W disks, and fewer than W may be lost, so another
    /// member still holds the write; this node holds it, too, because its rows are the same. A node whose disk is empty
    /// does not use this rule. [Otherwise: two of three disks are lost with a write that only they had. All three
    /// members hold nothing, so the recovery ends and the loss goes unnoticed.]
    private func recoverIfAllAreEqual() {
        let roster = calls.roster
        let others = roster.record.memberIndexes.filter { $0 != roster.selfIndex }
        guard comparisonsRequired > 0, clock.monotonicMilliseconds >= startedAt + timeouts.allEndMilliseconds,
            others.allSatisfy({ roster.liveness(of: $0).takesWrites })
        else { return }
        let compared = step(of: others.count) { [self] areEqual in
            if areEqual { finish() }
        }
        for member in others {
            let digest = TreeDigest(
                ofRoots: replica.sharedRoots(with: member), catalog: replica.catalog.catalog.digest)
            calls.call(
                member, .compare(digest), over: .bulk, trace: .none,
                timeoutMilliseconds: settings.replicaTimeoutMilliseconds
            ) { compared($0 == .success(.roots(nil))) }
        }
        compared(true)
    }
}

// Step 3 of the recovery of a lost disk: sync each partition with enough other replicas.
extension Recovery {
    /// The number of peers with which a node that recovers from the loss of its disk must sync each partition, so that
    /// it holds every acknowledged write again.
    private var comparisonsRequired: Int { calls.roster.record.quorums.size(of: .recovery) }

    /// Whether this node has synced the partition with enough peers to have caught up. `running` is the peer of the
    /// anti-entropy session that is under way, which is counted as if the session had ended; nil if there is none.
    private func isCaughtUp(_ partition: PartitionID, after running: MemberIndex? = nil) -> Bool {
        calls.roster.replicas(of: partition).isQuorum(.recovery) { peer in
            peer == running || compared[partition]?[peer] != nil
        }
    }

    private func compareNext() {
        guard comparisonsRequired > 0 else {
            return block("there is no other replica to recover from")
        }
        let wanting = ownPartitions.filter { !isCaughtUp($0) }
        if PlantedFault.rowsBeforeFences.isPlanted, wanting.isEmpty, let peer = compared[0]?.keys.min() {
            return settleFences(of: peer, then: adoptMarks)
        }
        guard !wanting.isEmpty else { return adoptMarks() }
        let useful = intact.filter { peer in
            let shared = Set(replica.policy.sharedPartitions(with: peer))
            return wanting.contains { shared.contains($0) && compared[$0]?[peer] == nil }
        }
        guard let peer = useful.first(where: { $0 > lastPeer }) ?? useful.first else {
            return block("too few healthy replicas answer: \(comparisonsRequired) of each partition are needed")
        }
        lastPeer = peer
        if PlantedFault.rowsBeforeFences.isPlanted { return compare(with: peer) }
        settleFences(of: peer) { [self] in compare(with: peer) }
    }

    /// Asks a peer to decide the unfinished conditional writes for which the lost disk, too, may have promised to
    /// refuse older writes (fences). Calls `next` if the peer has no such fence any more. Members of an earlier version
    /// have no fences at all.
    private func settleFences(of peer: MemberIndex, then next: @escaping () -> Void) {
        guard fenceSupport.isKnown(of: peer), !PlantedFault.fencesNotSettled.isPlanted else { return next() }
        isStepping = true
        let age = UInt32(clamping: clock.monotonicMilliseconds - waitedUntil)
        calls.call(
            peer, .settleFences(olderThanMilliseconds: age), over: .bulk, trace: .none,
            timeoutMilliseconds: settings.replicaTimeoutMilliseconds
        ) { [self] answer in
            isStepping = false
            if answer == .success(.stored) { return next() }
            problem = "\(calls.roster.record.members[peer].nodeID): \(answer.failureText)"
        }
    }

    private func compare(with peer: MemberIndex) {
        let session = AntiEntropySession(
            with: peer, replica: replica, calls: calls, dependencies: dependencies, mode: .restore
        ) { [self] in ended($0, with: peer) }
        self.session = session
        session.start()
    }

    private func ended(_ outcome: AntiEntropySession.Outcome, with peer: MemberIndex) {
        session = nil
        for (partition, mark) in outcome.inSync { compared[partition, default: [:]][peer] = mark }
        let (done, all) = progress
        problem = "\(done) of \(all) partitions are caught up"
        let name = calls.roster.record.members[peer].nodeID
        if let failure = outcome.failure ?? outcome.leafProblem { problem += "; \(name): \(failure)" }
        if outcome.leafProblem != nil { problem += "; if that lasts, /readyz of \(name) names the way out" }
        if !outcome.isPartial { nextAt = 0 }
    }

    /// Raises the purge marks of this node to the highest ones of its peers, one partition after another. So keys whose
    /// tombstones the peers have purged count as deleted on this node, too.
    private func adoptMarks() {
        let next = ownPartitions.lazy.compactMap { [self] partition -> (PartitionID, HybridTimestamp)? in
            guard let mark = compared[partition]?.values.max(), mark > replica.store.mark(of: partition).purged
            else { return nil }
            return (partition, mark)
        }.first
        guard let (partition, mark) = next else { return finish() }
        isStepping = true
        LocalPurge(replica.store, partition: partition, mark: mark) { [self] answer in
            isStepping = false
            if answer == .stored { adoptMarks() }
        }.start()
    }
}
