/// Prepares this node for the end of a change of the members. For each partition that the node will hold afterwards, it
/// copies everything that the current replicas hold, even if the node is one of them.
///
/// The copying begins when all members work with the cluster record of the change. [Otherwise: a member that still
/// works with the previous record acknowledges a write after this node has copied the partition.] From then on a write
/// is acknowledged only when a quorum of the next members holds it, too, so only older writes have to be copied. Each
/// partition is compared with all its current replicas, because an eventual write may be on a single one. Only a failed
/// member that is being removed is left out while it does not answer: every acknowledged strong write is on another
/// replica, too.
final class CatchUp {
    private let replica: Replica
    private unowned let calls: any PeerCalls
    private let dependencies: MemberDependencies
    private let clock: any TimeSource
    /// Whether all members are known to work with the present cluster record. Until they do, this node copies no
    /// partitions.
    private let allHaveRecord: () -> Bool
    private let partitions: [PartitionID]
    /// For each partition, the current replicas from which this node has copied what it lacked, and the time up to
    /// which each had purged tombstones. The partition is complete when all its current replicas are listed.
    private var compared: [PartitionID: [MemberIndex: HybridTimestamp]] = [:]
    private var session: AntiEntropySession?
    /// The partitions that this node holds only after the change of the members, and how much the ended anti-entropy
    /// sessions have copied, so that operators see the progress.
    private let newPartitions: [PartitionID]
    private var copied = CopyProgress()
    private var beganAt: UInt64?
    private var lastPeer: MemberIndex = -1
    private var isAdoptingMarks = false
    private var isSettling = false
    private var isCancelled = false
    private var nextAt: UInt64 = 0
    /// Why this node is not ready for the change of the members to end; nil if it is ready.
    private(set) var problem: String? = "waiting until all members have the new cluster record"

    init(
        replica: Replica, calls: any PeerCalls, dependencies: MemberDependencies, allHaveRecord: @escaping () -> Bool
    ) {
        self.replica = replica
        self.calls = calls
        self.dependencies = dependencies
        self.allHaveRecord = allHaveRecord
        clock = dependencies.clock
        let roster = calls.roster
        partitions = roster.record.partitionIDs.filter { partition in
            guard let own = roster.selfIndex else { return false }
            return roster.nextPreferenceList(partition: partition)?.contains(own) ?? false
        }
        newPartitions = partitions.filter { partition in
            !roster.preferenceList(partition: partition).contains { $0 == roster.selfIndex }
        }
        if partitions.isEmpty { problem = nil }
        // A joining node that has lost its disk copies nothing until all operations have ended that may still count an
        // acknowledgement of the lost disk. Otherwise the copy could miss their writes.
        if let own = roster.selfIndex, roster.record.members[own].storeID != roster.storeID(of: own) {
            nextAt = clock.monotonicMilliseconds + OperationTimeouts(roster, dependencies).allEndMilliseconds
        }
    }

    /// Stops copying partitions to this node, because the change of the members has ended or this node has to recover
    /// its disk first.
    func cancel() {
        isCancelled = true
        session?.cancel()
    }

    /// Whether this node has paused the copying of partitions, because it may copy only a limited number of bytes per
    /// second.
    var isPaused: Bool { session?.isPaused ?? false }

    /// How far this node has copied its new partitions, for operators. A partition counts as copied as soon as it was
    /// compared with one of its current replicas; few rows are missing then.
    var progress: CopyProgress {
        var progress = copied
        let running = session?.outcome
        progress.partitions = newPartitions.count
        progress.copiedPartitions = newPartitions.count { compared[$0] != nil || running?.inSync[$0] != nil }
        progress.items += UInt64(running?.pulled ?? 0)
        progress.bytes += UInt64(running?.pulledBytes ?? 0)
        progress.milliseconds = beganAt.map { clock.monotonicMilliseconds.subtractingToZero($0) } ?? 0
        return progress
    }

    func tick() {
        let now = clock.monotonicMilliseconds
        session?.tick()
        guard problem != nil, now >= nextAt, session == nil, !isAdoptingMarks, !isSettling, replica.policy.votes
        else { return }
        nextAt = now + ChangeLimits.againMilliseconds
        guard allHaveRecord() else { return }
        let lacking = Set(partitions.flatMap(lackingSources))
        guard !lacking.isEmpty else { return adoptMarks() }
        let peers = lacking.filter { calls.roster.liveness(of: $0).answersReads }.sorted()
        guard let peer = peers.first(where: { $0 > lastPeer }) ?? peers.first else {
            let names = lacking.sorted().map { calls.roster.record.members[$0].nodeID.description }
            return problem = "waiting for \(names.joined(separator: ", ")) to answer or to recover"
        }
        lastPeer = peer
        let began = beganAt ?? now
        beganAt = began
        guard needsSettledFences else { return compare(with: peer) }
        isSettling = true
        calls.call(
            peer, .settleFences(olderThanMilliseconds: UInt32(clamping: now - began)), over: .bulk, trace: .none,
            timeoutMilliseconds: dependencies.settings.replicaTimeoutMilliseconds
        ) { [self] answer in
            isSettling = false
            guard !isCancelled else { return }
            if answer == .success(.stored) { return compare(with: peer) }
            problem = "\(calls.roster.record.members[peer].nodeID): \(answer.failureText)"
        }
    }

    /// Whether a replica must decide its unfinished conditional writes before this node copies from it. Such a write
    /// relies on the promises of the old replicas to refuse older writes, and new replicas have promised nothing.
    /// [Otherwise: the new replicas acknowledge an older write, and the conditional write overwrites it unseen.]
    ///
    /// If the quorums need the promises of all replicas, every old replica refuses the older write anyway. Deciding is
    /// then skipped when a member has failed, because it would need that member.
    private var needsSettledFences: Bool {
        let record = calls.roster.record
        if PlantedFault.fencesNotMoved.isPlanted { return false }
        return record.failedMember == nil || record.quorums.size(of: .fence) < record.quorums.replicas
    }

    private func compare(with peer: MemberIndex) {
        let session = AntiEntropySession(
            with: peer, replica: replica, calls: calls, dependencies: dependencies,
            mode: .copy(bytesPerSecond: dependencies.settings.copiedBytesPerSecond)
        ) { [self] in ended($0, with: peer) }
        self.session = session
        session.start()
    }

    /// The current replicas of a partition, other than this node, with which this node has not compared its rows yet.
    private func lackingSources(of partition: PartitionID) -> [MemberIndex] {
        let roster = calls.roster
        if PlantedFault.copiedFromOneReplica.isPlanted, compared[partition] != nil { return [] }
        return roster.preferenceList(partition: partition).filter { member in
            member != roster.selfIndex && compared[partition]?[member] == nil
                && (!roster.record.members[member].hasFailed || roster.liveness(of: member).answersReads)
        }
    }

    private func ended(_ outcome: AntiEntropySession.Outcome, with peer: MemberIndex) {
        session = nil
        copied.items += UInt64(outcome.pulled)
        copied.bytes += UInt64(outcome.pulledBytes)
        for (partition, mark) in outcome.inSync { compared[partition, default: [:]][peer] = mark }
        let done = partitions.count { lackingSources(of: $0).isEmpty }
        problem = "\(done) of \(partitions.count) partitions are copied"
        if let failure = outcome.failure {
            problem? += "; \(calls.roster.record.members[peer].nodeID): \(failure)"
        } else if !outcome.isPartial {
            nextAt = 0
        }
    }

    /// Purges each partition's tombstones up to the latest time that one of its current replicas has purged (the purge
    /// mark), so that this node refuses late writes of purged items as they do.
    private func adoptMarks() {
        let store = replica.store
        let next = partitions.lazy.compactMap { [self] partition -> (PartitionID, HybridTimestamp)? in
            guard let mark = compared[partition]?.values.max(), mark > store.mark(of: partition).purged else {
                return nil
            }
            return (partition, mark)
        }.first
        guard let (partition, mark) = next, !isCancelled else { return problem = nil }
        isAdoptingMarks = true
        store.submit(promise: mark, partition: partition) { [self] promised in
            LocalPurge(store, partition: partition, mark: mark) { [self] answer in
                isAdoptingMarks = false
                if promised == .committed, answer == .stored { adoptMarks() }
            }.start()
        }
    }
}
