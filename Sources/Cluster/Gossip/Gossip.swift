/// Sends a heartbeat to every known node once per interval. A heartbeat and its response carry each node's address and
/// store, the nodes it knows, the state of the bootstrap, and the digest of its table catalog. All-to-all heartbeats
/// are cheap in a small cluster, and the failure detector relies only on responses that this node itself received.
final class Gossip {
    private let settings: MemberSettings
    private let store: any ReplicaStore
    private let transport: any PeerTransport
    private let clock: any TimeSource
    private let time: ClusterTime
    private var random: AnyRandom
    private let tables: DurableCatalog
    private let membership: Membership
    private let bootstrap: Bootstrap
    /// Called when a member reports a later state of this node's disk than the disk has, which shows that the disk was
    /// rolled back.
    var onContradiction: ((_ by: NodeID) -> Void)?
    private var nextRoundAt: UInt64 = 0
    /// The addresses to which a heartbeat was sent that has not been answered yet. No second one is sent there
    /// meanwhile.
    private var inFlight: Set<String> = []
    /// The addresses whose nodes have sent a heartbeat while this node's own heartbeat to them was under way. If that
    /// fails, it is sent again at once, because the nodes can be reached.
    private var arrivedMeanwhile: Set<String> = []
    /// Addresses among the configured seeds that turned out to be this node's own. No heartbeat is sent to them.
    private var ownAddresses: Set<String> = []
    /// Names among the configured seeds that led to this node itself. They may lead to other nodes later, so they are
    /// tried again while a member does not answer. For example, three nodes have one common name as seed. The first two
    /// start when the name has only their own address; they must find each other when it has both.
    private var ownNames: Set<String> = []
    /// The reason why the latest heartbeat to an address failed, by address, for operators.
    private var failures: [String: String] = [:]
    /// The addresses whose nodes rejected the latest heartbeat, or sent a response that this node rejects. Operators
    /// are told of them.
    private var rejecting: Set<String> = []
    private var digests: [NodeID: UInt64] = [:]
    /// The epoch of the cluster record with which each member worked when it sent its latest message. It shows whether
    /// all members work with the present record.
    private var epochs: [NodeID: UInt32] = [:]
    /// The nodes that were started to join this cluster and are not members yet, with the time of their latest
    /// heartbeat. An operator can add them to the cluster.
    private var candidates: [NodeID: (node: NodeDescription, seenAt: UInt64)] = [:]
    /// The addresses to which a heartbeat is under way that still carries the previous cluster record. When it has
    /// ended, another one follows at once.
    private var outdated: Set<String> = []
    private var pages: CatalogPages

    init(
        _ dependencies: MemberDependencies, membership: Membership, bootstrap: Bootstrap
    ) {
        settings = dependencies.settings
        self.membership = membership
        self.bootstrap = bootstrap
        tables = dependencies.tables
        store = dependencies.store
        transport = dependencies.transport
        clock = dependencies.clock
        time = dependencies.time
        random = dependencies.random
        pages = CatalogPages(limits: settings.catalogLimits)
        ownAddresses = [membership.own.address]
    }

    /// The reasons of failed heartbeats with the addresses, as text sorted by address.
    var problems: [String] { failures.sorted { $0.key < $1.key }.map(\.value) }

    /// The reasons of failed heartbeats to nodes that run, but rejected the heartbeat or sent a response that this node
    /// rejects.
    var rejections: [String] { rejecting.sorted().compactMap { failures[$0] } }

    func tick() {
        let now = clock.monotonicMilliseconds
        guard now >= nextRoundAt else { return }
        let interval = settings.heartbeatIntervalMilliseconds
        nextRoundAt = now + interval - interval / 10 + UInt64.random(in: 0...(interval / 5), using: &random)
        membership.tick(nowMilliseconds: now)
        time.refresh(isDead: membership.isDead)
        bootstrap.advance()
        if countsPeriods { tables.advance(nowMilliseconds: time.milliseconds) }
        if allHaveThisCatalog { tables.forgetOldDeletions() }
        let known = membership.known
        let addresses = Set(known.map(\.address))
        let skipped = allMembersAnswer ? ownAddresses.union(ownNames) : ownAddresses
        let seeds = settings.seeds.filter { !addresses.contains($0) && !skipped.contains($0) }
        failures = failures.filter { addresses.contains($0.key) || seeds.contains($0.key) }
        for node in known { send(to: node.address, target: node.nodeID) }
        for seed in seeds { send(to: seed, target: nil) }
    }

    private func send(to address: String, target: NodeID?) {
        guard inFlight.insert(address).inserted else { return }
        arrivedMeanwhile.remove(address)
        let sentAt = clock.monotonicNanoseconds
        let own = membership.own
        let timeout = max(min(settings.heartbeatIntervalMilliseconds * 2, 2_000), 1)
        transport.send(
            message(to: target).encoded, over: .gossip, to: address, timeoutMilliseconds: timeout
        ) { [self] result in
            inFlight.remove(address)
            answered(result, from: address, target: target, sentAt: sentAt, sentAs: own)
            // If a heartbeat of the peer has arrived meanwhile, the link is back and the next heartbeat need not wait
            // for its turn. [Otherwise: a heartbeat from before the link returned fails after a second. For another
            // second this node takes the peer for dead and refuses strong operations.]
            let isFailure = if case .failure = result { true } else { false }
            let isOutdated = outdated.remove(address) != nil
            if isOutdated || isFailure && arrivedMeanwhile.contains(address) { send(to: address, target: target) }
        }
    }

    private var allMembersAnswer: Bool {
        guard let record = bootstrap.bootstrapped else { return false }
        return record.nodeIDs.allSatisfy { $0 == settings.nodeID || !membership.isDead($0) }
    }

    /// Sends a heartbeat to all nodes at once, because this node works with a new cluster record. The other members
    /// answer calls of this node only when they have the same record.
    func spreadRecord() {
        for (nodeID, candidate) in candidates.sorted(by: { $0.key < $1.key }) where isKnownMember(candidate.node) {
            membership.apply(candidate.node, nowMilliseconds: clock.monotonicMilliseconds)
            candidates[nodeID] = nil
        }
        outdated.formUnion(inFlight)
        nextRoundAt = 0
        tick()
    }

    /// Whether all other members work with the present cluster record, as their latest heartbeats show. A node that
    /// gets partitions waits for that before it copies them. A failed member that is being removed does not count.
    var allHaveRecord: Bool {
        guard let record = bootstrap.bootstrapped else { return false }
        return record.memberIndexes.allSatisfy { index in
            let member = record.members[index]
            return member.nodeID == settings.nodeID || member.hasFailed || epochs[member.nodeID] == record.epoch
        }
    }

    /// A node that was started to join this cluster and has sent a heartbeat recently; nil if there is none with this
    /// id.
    func candidate(_ nodeID: NodeID) -> NodeDescription? {
        guard let candidate = candidates[nodeID],
            clock.monotonicMilliseconds < candidate.seenAt + settings.failureTimeoutMilliseconds
        else { return nil }
        return candidate.node
    }

    /// Whether this node counts the age of deleted tables for all members: it is the first member of the cluster, and
    /// its catalog is complete.
    private var countsPeriods: Bool {
        bootstrap.bootstrapped?.nodeIDs.first == settings.nodeID && time.problem == nil
            && membership.ownIsConfirmed && !membership.own.isRecovering
    }

    /// Whether all other members are alive and have sent the digest that this node's catalog has. Then none of them
    /// has a table whose deletion this node knows.
    private var allHaveThisCatalog: Bool {
        guard let record = bootstrap.bootstrapped, membership.ownIsConfirmed, !membership.own.isRecovering
        else { return false }
        return record.nodeIDs.allSatisfy { member in
            member == settings.nodeID
                || membership.liveness(of: member) == .alive && digests[member] == tables.catalog.digest
        }
    }

    /// The table states that the next heartbeat to the member `target` carries. None if its latest message had the same
    /// digest of the catalog as this node has, and none before a restarted node knows that its disk was not rolled
    /// back. [Otherwise: an old copy of a disk has a table whose deletion the others have forgotten, and the table
    /// returns.]
    private func tableStates(for target: NodeID?) -> [TableState] {
        guard let target, let digest = digests[target], membership.ownIsConfirmed || membership.own.isRecovering
        else { return [] }
        guard digest != tables.catalog.digest else {
            pages.finish(target)
            return []
        }
        return pages.nextStates(for: target, of: tables)
    }

    private func message(to target: NodeID?, seen: NodeDescription? = nil) -> GossipMessage {
        let own = membership.own
        return GossipMessage(
            sender: NodeDescription(
                nodeID: own.nodeID, address: own.address, storeID: own.storeID, bootCounter: own.bootCounter,
                bootNonce: own.bootNonce, durableSequence: store.durableSequence,
                openedAtSequence: own.openedAtSequence, isRecovering: own.isRecovering),
            wallMilliseconds: clock.wallMilliseconds, target: target, seen: seen, known: membership.answering,
            bootstrap: bootstrap.view, catalogDigest: tables.catalog.digest,
            catalog: tableStates(for: target))
    }
}

// Evaluates the responses to this node's heartbeats.
extension Gossip {
    private func answered(
        _ result: Result<[UInt8], PeerFailure>, from address: String, target: NodeID?, sentAt: UInt64,
        sentAs own: NodeDescription
    ) {
        rejecting.remove(address)
        switch result {
        case .failure(let failure):
            if failure == .refused, let target { membership.refusedConnection(target) }
            if case .rejected = failure { rejecting.insert(address) }
            failures[address] = "\(target?.description ?? "the seed") at \(address): \(failure.explanation)"
        case .success(let bytes):
            do throws(WireError) {
                learn(try GossipMessage(decoding: bytes), from: address, sentAt: sentAt, sentAs: own)
            } catch {
                failures[address] = "the response from \(address) is not a gossip message: \(error)"
            }
        }
    }

    private func learn(
        _ message: GossipMessage, from address: String, sentAt: UInt64, sentAs own: NodeDescription
    ) {
        if message.sender.bootNonce == membership.own.bootNonce, message.sender.nodeID == settings.nodeID {
            if transport.leaveOwnNode(at: address) {
                ownNames.insert(address)
            } else {
                ownAddresses.insert(address)
            }
            failures[address] = nil
            return
        }
        if case .conflict(let why) = merge(message) {
            failures[address] = why
            rejecting.insert(address)
            return
        }
        failures[address] = nil
        // The response may answer a heartbeat from before this node changed its store id. Then it says nothing about
        // the present store, and is not used to detect a rollback of the disk.
        if own.storeID == membership.own.storeID { checkStaleness(message) }
        membership.answered(
            message.sender.nodeID, by: message.sender.bootNonce, nowMilliseconds: clock.monotonicMilliseconds)
        time.measured(message.sender.nodeID, wallMilliseconds: message.wallMilliseconds, sentAtNanoseconds: sentAt)
        time.refresh(isDead: membership.isDead)
        bootstrap.learn(message)
    }
}

// Evaluates and answers the heartbeats of other nodes.
extension Gossip {
    /// Evaluates what the sender of a response knows of this node's disk. If it knows no later state, the disk is
    /// confirmed not to have been rolled back; if it does, the disk was rolled back.
    private func checkStaleness(_ message: GossipMessage) {
        guard let own = bootstrap.bootstrapped, message.bootstrap.isBootstrapped, message.bootstrap.record == own
        else { return }
        if message.seen == nil {
            // A member that lost its own disk does not remember the states of other members' disks, so it cannot
            // confirm that this node's disk was not rolled back.
            if !message.sender.isRecovering { membership.confirmed() }
        } else {
            onContradiction?(message.sender.nodeID)
        }
    }

    /// Handles a heartbeat. Returns the response, or the reason why the sender is rejected.
    func receive(_ message: GossipMessage) -> Result<GossipMessage, PeerRejection> {
        if message.sender.nodeID == settings.nodeID, message.sender.bootNonce == membership.own.bootNonce {
            return .success(self.message(to: settings.nodeID))
        }
        if let target = message.target, target != settings.nodeID {
            return .failure(PeerRejection("this is \(settings.nodeID), not \(target)"))
        }
        if meetsOutsider(message) { return .success(self.message(to: message.sender.nodeID)) }
        let applied = merge(message)
        if case .conflict(let why) = applied { return .failure(PeerRejection(why)) }
        if inFlight.contains(message.sender.address) { arrivedMeanwhile.insert(message.sender.address) }
        bootstrap.learn(message)
        var seen: NodeDescription?
        if case .contradicted(let held) = applied { seen = held }
        return .success(self.message(to: message.sender.nodeID, seen: seen))
    }

    /// Whether a heartbeat comes from a node that is no member, but gets an answer, so that it learns the cluster
    /// record: the node was started to join this cluster, or has joined or left it by a change that one of the two
    /// nodes does not know yet. Only the cluster record in its heartbeat is used.
    private func meetsOutsider(_ message: GossipMessage) -> Bool {
        guard let own = bootstrap.bootstrapped else {
            // During bootstrap, a node that was started to join the cluster later gets an answer, but does not count
            // towards `--bootstrap-expect`.
            return message.bootstrap.record == nil && message.bootstrap.expected == 0
        }
        guard !isKnownMember(message.sender) else { return false }
        guard let record = message.bootstrap.record else {
            guard message.bootstrap.expected == 0 else { return false }
            let now = clock.monotonicMilliseconds
            candidates = candidates.filter { now < $0.value.seenAt + settings.failureTimeoutMilliseconds }
            guard candidates.count < MembershipLimits.nodes else { return false }
            candidates[message.sender.nodeID] = (message.sender, now)
            return true
        }
        guard message.bootstrap.isBootstrapped, record.clusterID == own.clusterID, record.epoch != own.epoch
        else { return false }
        bootstrap.learn(message)
        return true
    }

    /// Records what a heartbeat says about its sender, other nodes and tables, unless the sender is rejected.
    private func merge(_ message: GossipMessage) -> Membership.ApplyResult {
        if let why = rejectionReason(message) { return .conflict(why) }
        let now = clock.monotonicMilliseconds
        let applied = membership.apply(message.sender, isDirect: true, nowMilliseconds: now)
        if case .conflict = applied { return applied }
        for node in message.known where isKnownMember(node) { membership.apply(node, nowMilliseconds: now) }
        digests[message.sender.nodeID] = message.catalogDigest
        epochs[message.sender.nodeID] = message.bootstrap.isBootstrapped ? message.bootstrap.record?.epoch : nil
        for state in message.catalog where !(message.sender.isRecovering && tables.catalog.mayHaveForgotten(state)) {
            tables.adopt(state) { _ in }
        }
        return applied
    }

    private func rejectionReason(_ message: GossipMessage) -> String? {
        guard let own = bootstrap.bootstrapped else { return nil }
        if message.bootstrap.isBootstrapped, let theirs = message.bootstrap.record, theirs.clusterID != own.clusterID {
            return "\(message.sender.nodeID) belongs to cluster \(theirs.clusterID), and \(settings.nodeID) to "
                + "\(own.clusterID)"
        }
        return isKnownMember(message.sender) ? nil : Bootstrap.notListed(message.sender.nodeID, own)
    }

    private func isKnownMember(_ node: NodeDescription) -> Bool {
        bootstrap.bootstrapped.map { $0.member(node.nodeID) != nil } ?? true
    }
}

extension PeerFailure {
    fileprivate var explanation: String {
        switch self {
        case .refused: "connection refused"
        case .unreachable(let why): "unreachable: \(why)"
        case .timedOut: "timed out"
        case .broken(let why): why
        case .rejected(let why): why
        }
    }
}
