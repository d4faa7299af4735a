/// The known nodes: their addresses, stores and liveness. `FailureDetector` decides which of them are alive; a node
/// that refuses a connection is suspect at once. Times are those of the monotonic clock.
final class Membership {
    private struct Peer {
        var persisted: PersistedMember
        var metAt: UInt64
        var answeredAt: UInt64?
        /// The random id (boot nonce) of the process that gave the peer's latest response. It can differ from the boot
        /// nonce that this node has recorded for the peer: a peer that restarted on an earlier copy of its disk
        /// responds, but its description of itself is not recorded.
        var answeredBy: UInt64?
        var state = MemberState.suspect
        /// Whether the peer's disk was rolled back and the peer has not reported that yet.
        var hasRolledBack = false
        /// The new store id of the member, if a third node reported that the store known here was replaced; otherwise
        /// nil.
        var replacedBy: StoreID?
        /// The state of the peer that this node's disk holds, or that is being written to it now. It is kept so that no
        /// state is written twice; nil if none was ever written.
        var written: PersistedMember?

        var description: NodeDescription { persisted.description }
        var isRecovering: Bool { description.isRecovering || hasRolledBack }
        var lastResponse: UInt64 { answeredAt ?? metAt }

        mutating func extendTimeouts(_ milliseconds: UInt64) {
            metAt += milliseconds
            answeredAt = answeredAt.map { $0 + milliseconds }
        }
    }

    /// The result of recording what a heartbeat says about a node.
    enum ApplyResult: Equatable {
        case accepted
        /// The node is rejected, with the reason: another node has the same id, or too many nodes are known.
        case conflict(String)
        /// The heartbeat shows that the node's disk was replaced or rolled back: this node knows a later state of that
        /// disk, which the value contains.
        case contradicted(NodeDescription)
    }

    private(set) var own: NodeDescription
    private var detector: FailureDetector
    private var peers: [NodeID: Peer] = [:]
    private var record: ClusterRecord?
    /// Whether this node's disk is known not to have been rolled back: a peer has confirmed it, or there is no peer
    /// that could know.
    private var isConfirmed = false
    /// A counter that increases whenever the liveness or store id of a member may have changed. Code that keeps copies
    /// of them compares it to see whether to renew the copies.
    private(set) var changes = 0
    var onChange: ((_ nodeID: NodeID, _ state: MemberState) -> Void)?
    /// Called to store the state of another member durably on this node's disk, so that it is known after a restart.
    var onPersist: ((PersistedMember) -> Void)?

    /// Creates the list of the nodes that a starting node knows. `members` are the states of the other members that
    /// were read from its store.
    init(
        own: NodeDescription, persisted members: [PersistedMember] = [], failureTimeoutMilliseconds: UInt64,
        nowMilliseconds: UInt64
    ) {
        self.own = own
        detector = FailureDetector(
            timeoutMilliseconds: failureTimeoutMilliseconds, nowMilliseconds: nowMilliseconds)
        for member in members.prefix(MembershipLimits.nodes) where member.description.nodeID != own.nodeID {
            peers[member.description.nodeID] = Peer(persisted: member, metAt: nowMilliseconds, written: member)
        }
    }

    /// Adopts the cluster record and forgets all nodes that it does not list. `isNew` tells that the cluster was
    /// bootstrapped just now, so that no member can know a later state of this node's disk.
    func adopt(_ record: ClusterRecord, isNew: Bool) {
        self.record = record
        isConfirmed = isNew || record.memberIndexes.count == 1
        dropOthers()
    }

    /// Adopts the next cluster record after a change of the members, and forgets all nodes that it does not list.
    func replaceRecord(by record: ClusterRecord) {
        self.record = record
        if record.memberIndexes.count == 1 { isConfirmed = true }
        dropOthers()
    }

    /// Forgets all nodes that the cluster record does not list.
    private func dropOthers() {
        for id in peers.keys.sorted() where member(id) == nil { peers[id] = nil }
        changes += 1
        for id in peers.keys.sorted() { persist(id) }
    }

    /// All nodes that this node knows, except itself, ordered by id.
    var known: [NodeDescription] { peers.values.map(\.description).sorted { $0.nodeID < $1.nodeID } }

    /// The nodes that answer, ordered by id. Gossip names only these to other nodes. [Otherwise: two nodes go on
    /// telling each other about a third one that is gone, and never forget it.]
    var answering: [NodeDescription] {
        peers.values.filter { $0.answeredAt != nil && $0.state != .dead }.map(\.description)
            .sorted { $0.nodeID < $1.nodeID }
    }

    func address(of nodeID: NodeID) -> String? { peers[nodeID]?.description.address }

    func description(of nodeID: NodeID) -> NodeDescription? {
        nodeID == own.nodeID ? own : peers[nodeID]?.description
    }

    func liveness(of nodeID: NodeID) -> Liveness {
        if nodeID == own.nodeID { return own.isRecovering ? .recovering : .alive }
        guard let peer = peers[nodeID] else { return .dead }
        switch peer.state {
        case .dead: return .dead
        case .alive: return peer.isRecovering ? .recovering : .alive
        case .suspect: return peer.isRecovering ? .recovering : .suspect
        }
    }

    func isDead(_ nodeID: NodeID) -> Bool { liveness(of: nodeID) == .dead }

    private func member(_ nodeID: NodeID) -> ClusterRecord.Member? { record?.member(nodeID) }

    private func isReplacement(_ description: NodeDescription) -> Bool {
        member(description.nodeID).map { $0.storeID != description.storeID } ?? false
    }
}

// Tracks the store ids of members, and checks whether a message comes from the known store and process of its sender.
extension Membership {
    /// Whether this node's store has another id than the cluster record lists: its disk was replaced or rolled back
    /// since the bootstrap.
    var ownIsReplacement: Bool { isReplacement(own) }

    /// Whether this node's disk is known not to have been rolled back.
    var ownIsConfirmed: Bool { isConfirmed }

    func setOwn(storeID: StoreID? = nil, isRecovering: Bool) {
        own = NodeDescription(
            nodeID: own.nodeID, address: own.address, storeID: storeID ?? own.storeID, bootCounter: own.bootCounter,
            bootNonce: own.bootNonce, durableSequence: own.durableSequence, openedAtSequence: own.openedAtSequence,
            isRecovering: isRecovering)
        changes += 1
    }

    /// The store id of a member's present data directory, as far as this node knows. Answers from a replaced disk are
    /// recognised by it.
    func storeID(of member: ClusterRecord.Member) -> StoreID {
        if member.nodeID == own.nodeID { return own.storeID }
        guard let peer = peers[member.nodeID] else { return member.storeID }
        return peer.replacedBy ?? peer.description.storeID
    }

    /// Notes that `member` now uses another data directory, with the id `storeID`, as a third node has reported.
    func learn(of member: ClusterRecord.Member, storeID: StoreID) {
        guard var peer = peers[member.nodeID], peer.description.storeID != storeID, peer.replacedBy != storeID,
            !peer.persisted.retired.contains(storeID)
        else { return }
        peer.replacedBy = storeID
        peers[member.nodeID] = peer
        changes += 1
    }

    /// Why a message is rejected: its sender is no member, or serves from a store or process that is not known here. A
    /// new process becomes known by its heartbeats only, because they show whether its disk was rolled back or
    /// replaced. If other messages were enough, a process with such a disk could pass for the known one.
    func rejectionReason(_ envelope: Envelope) -> String? {
        guard let member = member(envelope.sender) else { return "\(envelope.sender) is no member of this cluster" }
        let known = peers[envelope.sender]?.description
        guard envelope.storeID == known?.storeID ?? member.storeID else {
            return "\(envelope.sender) serves from the store \(envelope.storeID), which is not known here yet"
        }
        guard known == nil || envelope.bootNonce == known?.bootNonce else {
            return "\(envelope.sender) serves from a process that is not known here yet"
        }
        return nil
    }
}

// Descriptions of nodes.
extension Membership {
    /// Updates what is known about a node from a description by the node itself (`isDirect`) or by another node.
    @discardableResult
    func apply(_ description: NodeDescription, isDirect: Bool = false, nowMilliseconds: UInt64) -> ApplyResult {
        if description.nodeID == own.nodeID {
            return conflictWithSelf(description).map(ApplyResult.conflict) ?? .accepted
        }
        guard let peer = peers[description.nodeID] else {
            guard peers.count < MembershipLimits.nodes else {
                return .conflict("more than \(MembershipLimits.nodes) nodes are known")
            }
            peers[description.nodeID] = Peer(
                persisted: PersistedMember(description: description), metAt: nowMilliseconds)
            changes += 1
            persist(description.nodeID)
            return .accepted
        }
        let result = judge(description, against: peer, isDirect: isDirect, nowMilliseconds: nowMilliseconds)
        if case .contradicted = result, !peer.hasRolledBack {
            peers[description.nodeID]?.hasRolledBack = true
            changes += 1
        }
        return result
    }

    private func judge(
        _ new: NodeDescription, against peer: Peer, isDirect: Bool, nowMilliseconds: UInt64
    ) -> ApplyResult {
        let held = peer.description
        let isSameProcess = held.storeID == new.storeID && held.bootNonce == new.bootNonce
        let isNext = held.storeID == new.storeID && new.bootCounter > held.bootCounter
        // The node reports another id of its data directory (store id) but the same random id of its process (boot
        // nonce). So it has not restarted: it has given its store a new id while it was running.
        if isDirect, held.storeID != new.storeID, held.bootNonce == new.bootNonce {
            adopt(new, of: peer)
            return .accepted
        }
        if isDirect, !isSameProcess, !isNext,
            let problem = conflict(new, with: peer, nowMilliseconds: nowMilliseconds)
        {
            return .conflict(problem)
        }
        if held.storeID != new.storeID {
            if peer.persisted.retired.contains(new.storeID) { return isDirect ? .contradicted(held) : .accepted }
            if isDirect || liveness(of: held.nodeID) != .alive { adopt(new, of: peer) }
            return .accepted
        }
        if isSameProcess {
            if held.durableSequence <= new.durableSequence { adopt(new, of: peer) }
            return .accepted
        }
        if isNext, new.openedAtSequence >= held.durableSequence {
            adopt(new, of: peer)
            return .accepted
        }
        // Another node's description of a member may be out of date, so only the member's own description shows that
        // its disk was rolled back.
        return isDirect && record != nil ? .contradicted(held) : .accepted
    }

    private func adopt(_ new: NodeDescription, of peer: Peer) {
        var peer = peer
        let old = peer.description
        if old.storeID != new.storeID { peer.persisted.retire(old.storeID) }
        peer.persisted.retired.removeAll { $0 == new.storeID }
        peer.persisted.description = new
        peer.replacedBy = nil
        peer.hasRolledBack = false
        peers[new.nodeID] = peer
        changes += 1
        persist(new.nodeID)
    }

    private func conflictWithSelf(_ description: NodeDescription) -> String? {
        let isOurs = description.storeID == own.storeID && description.bootCounter <= own.bootCounter
        if isOurs || description.bootNonce == own.bootNonce { return nil }
        return "another process uses the id \(own.nodeID), at \(description.address); "
            + "every node needs a --node-id of its own"
    }

    /// Describes the conflict when a second process uses the node id of a known process that still answers; nil if the
    /// known process has not answered within the failure timeout. Only answers of the known process itself count.
    /// [Otherwise: a node restarts on an earlier copy of its disk, and its answers are taken for those of its previous
    /// process. It is rejected as a duplicate forever, and never learns that its disk was rolled back.]
    private func conflict(_ other: NodeDescription, with peer: Peer, nowMilliseconds: UInt64) -> String? {
        let known = peer.description
        guard peer.state == .alive, let answeredAt = peer.answeredAt, peer.answeredBy == known.bootNonce,
            nowMilliseconds < answeredAt + detector.timeoutMilliseconds
        else { return nil }
        guard other.address != known.address else {
            return "\(other.nodeID) has restarted at \(other.address) with another data directory or an earlier copy "
                + "of it; it is accepted when its previous process has been silent for "
                + "\(detector.timeoutMilliseconds) ms"
        }
        return "the id \(other.nodeID) is in use at \(known.address); the node at \(other.address) "
            + "needs a --node-id of its own"
    }

    /// Has the state of a member stored on this node's disk, unless the disk holds that state already. After a restart
    /// it shows whether the member's disk was rolled back.
    private func persist(_ nodeID: NodeID) {
        guard let peer = peers[nodeID], member(nodeID) != nil, peer.written != peer.persisted else { return }
        peers[nodeID]?.written = peer.persisted
        onPersist?(peer.persisted)
    }

    /// Records that the state of another member could not be stored on this node's disk. `tick` tries again.
    func notPersisted(_ nodeID: NodeID) { peers[nodeID]?.written = nil }
}

// Records which members respond to this node, and derives from it which of them are alive.
extension Membership {
    /// Records that a node has answered a message of this node, and so is alive. `process` is the random id (boot
    /// nonce) of the process that answered; nil for the known process.
    func answered(_ nodeID: NodeID, by process: UInt64? = nil, nowMilliseconds: UInt64) {
        guard var peer = peers[nodeID] else { return }
        peer.answeredAt = nowMilliseconds
        peer.answeredBy = process ?? peer.description.bootNonce
        peers[nodeID] = peer
        if peer.state != .alive { change(nodeID, to: .alive) }
    }

    /// Records that a member knows no later state of this node's disk, which confirms that the disk was not rolled
    /// back.
    func confirmed() {
        guard !isConfirmed else { return }
        isConfirmed = true
        changes += 1
    }

    /// Records that the node's address refused a connection: its process is down.
    func refusedConnection(_ nodeID: NodeID) {
        if peers[nodeID]?.state == .alive { change(nodeID, to: .suspect) }
    }

    func tick(nowMilliseconds: UInt64) {
        let pause = detector.advance(toMilliseconds: nowMilliseconds)
        if pause > 0 {
            for id in peers.keys { peers[id]?.extendTimeouts(pause) }
        }
        for (id, peer) in peers.sorted(by: { $0.key < $1.key }) {
            let state = detector.state(after: peer.state, lastResponseMilliseconds: peer.lastResponse)
            if state != peer.state { change(id, to: state) }
            // Until the cluster is bootstrapped, a dead node is forgotten. Later, all members of the cluster record
            // stay known.
            if state == .dead, record == nil { peers[id] = nil }
            persist(id)
        }
        // When all peers have been dead since the start, this node assumes that its disk was not rolled back: no peer
        // is there to know a later state of it. That is safe where R > 1, because reads need another replica, which
        // rejects a process that it does not know. With R = 1 the assumption is not made, because this node alone is a
        // read quorum, and might only be cut off from its peers.
        guard let record, record.quorums.read > 1, detector.hasWaitedForAll else { return }
        if peers.values.allSatisfy({ $0.state == .dead }) { confirmed() }
    }

    private func change(_ nodeID: NodeID, to state: MemberState) {
        peers[nodeID]?.state = state
        changes += 1
        onChange?(nodeID, state)
    }
}

// The status of each member, for operators and the HTTP API.
extension Membership {
    /// The status of each member that the cluster record lists; before the bootstrap, of all known nodes, ordered by
    /// id.
    func statuses(nowMilliseconds: UInt64, time: ClusterTime) -> [MemberStatus] {
        let ids = record?.nodeIDs ?? (Array(peers.keys) + [own.nodeID]).sorted()
        return ids.map { id in
            guard id != own.nodeID else {
                return MemberStatus(
                    nodeID: id, address: own.address, state: .alive, silentMilliseconds: 0, clockOffsetMilliseconds: 0,
                    isRecovering: own.isRecovering, isSelf: true)
            }
            let peer = peers[id]
            return MemberStatus(
                nodeID: id, address: peer?.description.address, state: peer?.state ?? .dead,
                silentMilliseconds: peer?.answeredAt.map { nowMilliseconds.subtractingToZero($0) },
                clockOffsetMilliseconds: time.aheadMilliseconds(id), isRecovering: peer?.isRecovering ?? false,
                isSelf: false)
        }
    }
}
