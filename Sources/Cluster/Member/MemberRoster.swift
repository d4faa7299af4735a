/// The members that the cluster record lists, with the liveness, store id and address of each, as `Membership` knows
/// them. Liveness and store ids are copied from there whenever they may have changed.
final class MemberRoster: Roster {
    private(set) var record: ClusterRecord
    private(set) var selfIndex: MemberIndex?
    private(set) var recordHash: UInt64
    private let membership: Membership
    private let clock: any TimeSource
    private let time: ClusterTime
    private var preferenceLists: PreferenceLists
    /// The placement of the partitions after the change of the members that is under way; nil while there is none.
    private var nextLists: PreferenceLists?
    private var indexes: [NodeID: MemberIndex] = [:]
    /// The liveness of each member (alive or dead, for example), copied from `Membership` so that every operation finds
    /// it quickly. The copy is renewed when the liveness or the store of a member may have changed.
    private var livenesses: [Liveness] = []
    private var stores: [StoreID] = []
    private var replacements: [Envelope.Replacement] = []
    private var knownChange = -1
    private var shared: [MemberIndex: [PartitionID]] = [:]

    init(_ record: ClusterRecord, membership: Membership, clock: any TimeSource, time: ClusterTime) {
        self.record = record
        self.membership = membership
        self.clock = clock
        self.time = time
        recordHash = record.hash
        preferenceLists = PreferenceLists(record: record)
        readRecord()
    }

    /// Replaces the cluster record by the next one, after a change of the members, and computes the placement of the
    /// partitions anew.
    func replaceRecord(by record: ClusterRecord) {
        self.record = record
        recordHash = record.hash
        preferenceLists = PreferenceLists(record: record)
        readRecord()
    }

    private func readRecord() {
        nextLists = record.next.map { PreferenceLists(record: record, on: $0) }
        let pairs = record.memberIndexes.map { (record.members[$0].nodeID, $0) }
        indexes = Dictionary(pairs) { first, _ in first }
        selfIndex = indexes[membership.own.nodeID]
        shared = [:]
        knownChange = -1
    }

    func nodeID(of member: MemberIndex) -> NodeID { record.members[member].nodeID }

    func index(of nodeID: NodeID) -> MemberIndex? { indexes[nodeID] }

    func address(of member: MemberIndex) -> String? { membership.address(of: nodeID(of: member)) }

    func preferenceList(partition: PartitionID) -> [MemberIndex] {
        preferenceLists.preferenceList(partition: partition)
    }

    func nextPreferenceList(partition: PartitionID) -> [MemberIndex]? {
        nextLists?.preferenceList(partition: partition)
    }

    /// The partitions that both this node and `member` hold, in ascending order: those that anti-entropy between the
    /// two compares. During a change of the members, a partition that a member will hold after the change counts as
    /// held.
    func sharedPartitions(with member: MemberIndex) -> [PartitionID] {
        if let known = shared[member] { return known }
        guard let selfIndex else { return [] }
        let both = record.partitionIDs.filter { partition in
            let members = replicas(of: partition).members
            return members.contains(selfIndex) && members.contains(member)
        }
        shared[member] = both
        return both
    }

    func liveness(of member: MemberIndex) -> Liveness {
        refresh()
        return livenesses[member]
    }

    func storeID(of member: MemberIndex) -> StoreID {
        refresh()
        return stores[member]
    }

    private func refresh() {
        guard knownChange != membership.changes else { return }
        knownChange = membership.changes
        livenesses = record.members.map { membership.liveness(of: $0.nodeID) }
        stores = record.members.map(membership.storeID)
        replacements = record.memberIndexes.filter { stores[$0] != record.members[$0].storeID }
            .map { Envelope.Replacement(member: $0, storeID: stores[$0]) }
    }

    var ownIsConfirmed: Bool { membership.ownIsConfirmed }

    var clockProblem: String? { time.problem }
}

// Envelopes.
extension MemberRoster {
    func envelope(to member: MemberIndex) -> Envelope { envelope(to: nodeID(of: member)) }

    func envelope(to target: NodeID) -> Envelope {
        refresh()
        let own = membership.own
        return Envelope(
            clusterID: record.clusterID, recordHash: recordHash, sender: own.nodeID, target: target,
            storeID: own.storeID, bootNonce: own.bootNonce, replacements: replacements)
    }

    /// Whether a message comes from a node of this cluster that works with another cluster record, because the members
    /// are changing and one of the two nodes has not received the newer record yet.
    func isOfOtherRecord(_ envelope: Envelope) -> Bool {
        envelope.clusterID == record.clusterID && envelope.recordHash != recordHash
            && envelope.target == membership.own.nodeID
    }

    /// The reason to reject a message from another node, judged by its envelope. Nil if the message is meant for this
    /// node and comes from the known process of a member.
    func rejectionReason(_ envelope: Envelope) -> String? {
        guard envelope.clusterID == record.clusterID, envelope.recordHash == recordHash else {
            return "\(envelope.sender) belongs to another cluster (\(envelope.clusterID)) than "
                + "\(membership.own.nodeID) (\(record.clusterID))"
        }
        guard envelope.target == membership.own.nodeID else {
            return "the message is for \(envelope.target), and this is \(membership.own.nodeID)"
        }
        return membership.rejectionReason(envelope)
    }

    /// Whether an answer comes from the member that was called and from its current store, judged by the header of the
    /// message (`Envelope`). If so, records which store ids of members have been replaced, as the header reports.
    func accepts(_ envelope: Envelope, from member: MemberIndex) -> Bool {
        guard envelope.sender == nodeID(of: member), rejectionReason(envelope) == nil else { return false }
        // An answer from a store that has been replaced does not count. [Otherwise: B reports that A's disk was
        // replaced, and a late acknowledgement of A still counts, although A has lost the write.]
        guard envelope.storeID == storeID(of: member) else { return false }
        learn(envelope.replacements)
        return true
    }

    /// Records the store ids that another member reports as replaced. Reports about nodes that the cluster record does
    /// not list are ignored.
    func learn(_ replacements: [Envelope.Replacement]) {
        for replacement in replacements where replacement.member.rawValue < record.members.count {
            membership.learn(of: record.members[replacement.member], storeID: replacement.storeID)
        }
    }
}

// Signs of life.
extension MemberRoster {
    /// Records that the member has answered a batch of calls, which shows that it is alive.
    func answered(_ member: MemberIndex) {
        membership.answered(nodeID(of: member), nowMilliseconds: clock.monotonicMilliseconds)
    }

    /// Records that the member did not answer a batch of calls. A refused connection makes it suspect at once.
    func failed(_ member: MemberIndex, _ failure: PeerFailure) {
        if failure == .refused { membership.refusedConnection(nodeID(of: member)) }
    }
}
