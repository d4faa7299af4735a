internal import Cluster
internal import Items

/// One machine of a simulated cluster. It runs at most one database process at a time. Its clocks and its disk survive
/// restarts of that process, unless an injected fault replaces the disk.
final class SimulatedNode {
    let index: Int
    let id: NodeID
    private(set) var disk: SimulatedDisk
    /// An earlier copy of this node's disk, to which a fault may roll the disk back; nil if there is none.
    private(set) var diskCopy: SimulatedDisk?
    private(set) var clock: SimulatedTimeSource
    private var bootNonce: UInt64 = 0
    private var openedAtSequence: UInt64 = 0
    private(set) var process: SimulatedProcess?
    private(set) var store: SimulatedStore?
    private(set) var member: ClusterNode?
    /// Checks that the node's running process ends every span that it begins; nil while no process runs.
    private(set) var spanChecker: SpanChecker?
    private var address: String
    let zone: Zone?
    var settings: MemberSettings
    private let world: World
    private let network: SimulatedNetwork
    private let checker: InvariantChecker
    private let memoryMissPercent: Double
    private let queueLimit: Int
    private let tickMicroseconds: Int
    private let hintBudgetBytes: UInt64
    private let segmentPeriods: [SegmentPeriod]
    private let isUpgradedAtRestart: Bool
    /// Whether a rescue has left this node out. It never starts again.
    var isGivenUp = false

    init(_ index: Int, _ scenario: Scenario, _ world: World, _ network: SimulatedNetwork, _ checker: InvariantChecker) {
        self.index = index
        self.world = world
        self.network = network
        self.checker = checker
        memoryMissPercent = scenario.memoryMissPercent
        queueLimit = scenario.queueLimit
        tickMicroseconds = Int(scenario.timing.tickMilliseconds) * 1000
        hintBudgetBytes = scenario.hintBudgetBytes
        segmentPeriods = scenario.segmentPeriods
        isUpgradedAtRestart = index == scenario.nodeBeforeUpgrade
        id = Self.id(index)
        address = Self.address(index)
        zone = scenario.zone(of: index)
        settings = scenario.settings(of: index, &world.random)
        disk = SimulatedDisk(storeID: StoreID(using: &world.random))
        let error = scenario.clockErrorMilliseconds
        let offset = Int64(world.random.within(-error...error))
        let isWrong = scenario.faults.wrongClocks.map { index < $0 } ?? true
        clock = SimulatedTimeSource(world, offsetMilliseconds: isWrong ? offset : 0)
    }

    static func id(_ index: Int) -> NodeID { "node-\(index + 1)" }
    static func address(_ index: Int) -> String { "10.0.0.\(index + 1):8080" }

    /// Whether the simulated node is kept down: no process starts on it until all faults of the run have ended.
    private var hasFailed = false

    /// Ends the process of the simulated node. No process starts on the node again until `repair` is called.
    func fail() {
        if !hasFailed { world.note("FAULT \(id) fails for good") }
        hasFailed = true
        kill()
    }

    /// Allows processes to start again on a simulated node that has failed.
    func repair() { hasFailed = false }

    /// Starts a process on the simulated node's disk. Does nothing if one is running, or if the node has failed.
    func start() {
        if let error = attemptStart() { checker.fail("\(id) does not start: \(error)") }
    }

    /// Like `start`, but returns the reason if the node refuses to start.
    func attemptStart() -> MemberStartError? {
        guard process == nil, !hasFailed, !isGivenUp else { return nil }
        disk.incrementBootCounter()
        if !segmentPeriods.isEmpty {
            settings.segmentPeriod = segmentPeriods[(index + Int(disk.bootCounter)) % segmentPeriods.count]
        }
        world.note("START \(id), boot \(disk.bootCounter)")
        // Keep the order of the random draws: another order would change the run that each seed produces.
        bootNonce = world.random.next()
        openedAtSequence = disk.sequence
        return launch()
    }

    private func launch() -> MemberStartError? {
        let process = SimulatedProcess(world, node: index)
        let store = SimulatedStore(disk, process, world, clock, partitions: settings.partitions)
        store.memoryMissPercent = memoryMissPercent
        store.queueLimit = queueLimit
        store.hintBudgetBytes = hintBudgetBytes
        let spanChecker = SpanChecker(id, checker)
        let member: ClusterNode
        do throws(MemberStartError) {
            member = try boot(process, store, spanChecker)
        } catch {
            return error
        }
        store.onReopen = { tables in member.adopt(tables) }
        store.onWrite = { [checker, index] write in checker.stored(write, by: index) }
        store.onHintDelivered = { [checker, id] hint in checker.delivered(hint, by: id) }
        process.endIteration = { member.endIteration() }
        process.items = ItemService(
            SimulatedItemHost(member, process, world), maximumItemBytes: 1 << 20,
            timeoutMilliseconds: settings.operationTimeoutMilliseconds)
        attach(process, store, member, spanChecker)
        tick(process, member)
        return nil
    }

    private func attach(
        _ process: SimulatedProcess, _ store: SimulatedStore, _ member: ClusterNode, _ spanChecker: SpanChecker
    ) {
        network.listen(process) { message, lane, completion in
            member.receive(message, over: lane) { completion($0.mapError { .rejected($0.reason, reason: $0.kind) }) }
        }
        self.process = process
        self.store = store
        self.member = member
        self.spanChecker = spanChecker
    }

    private func boot(
        _ process: SimulatedProcess, _ store: SimulatedStore, _ spanChecker: SpanChecker
    ) throws(MemberStartError) -> ClusterNode {
        let description = NodeDescription(
            nodeID: id, address: address, storeID: disk.storeID, bootCounter: disk.bootCounter, bootNonce: bootNonce,
            durableSequence: disk.sequence, openedAtSequence: openedAtSequence, zone: zone)
        let random = world.random.split()
        return try ClusterNode(
            MemberDependencies(
                settings, store: store, tables: disk.catalog, transport: SimulatedTransport(network, process),
                clock: clock, random: random, observer: CheckingObserver(id, checker), tracer: spanChecker),
            description: description, rows: disk.rows)
    }

    /// Takes a snapshot of the running machine with its memory, and returns the closure that reverts the machine to it.
    /// Memory cannot be copied. So the process is paused with its disk and its clocks, and a twin with the same boot
    /// nonce goes on with copies of both. The node must not restart before the revert.
    func takeSnapshotWithMemory() -> () -> Void {
        guard let process, let store, let member, let spanChecker else { preconditionFailure("no process runs") }
        let (savedDisk, savedClock) = (disk, clock)
        pause()
        network.stopListening(process)
        disk = SimulatedDisk(copying: savedDisk)
        clock = SimulatedTimeSource(world, offsetMilliseconds: 0)
        if let error = launch() { checker.fail("the twin of \(id) does not start: \(error)") }
        return { [self] in
            world.note("FAULT \(id) is reverted with its memory")
            kill()
            checker.diskLost()
            disk = savedDisk
            clock = savedClock
            attach(process, store, member, spanChecker)
            thaw()
        }
    }

    private func tick(_ process: SimulatedProcess, _ member: ClusterNode) {
        process.after(tickMicroseconds, isTimer: true) { [self] in
            // Simulated clients take no notes, so their running operations stand for a queue that slows repairs down.
            member.pacer.countQueued(nanoseconds: member.operationsRunning > 0 ? 160_000_000 : 0)
            member.tick()
            checkUpgrade(of: member)
            tick(process, member)
        }
    }

    /// An earlier program still opens a disk that awaits the upgrade, and must find nothing that it cannot read.
    private func checkUpgrade(of member: ClusterNode) {
        if disk.wasWrittenBeforeUpgrade { checker.fail("\(id) has written to a disk that an earlier program opens") }
        if disk.awaitsUpgrade, member.isBootstrapped { checker.fail("\(id) serves before it has upgraded its disk") }
    }

    /// Ends the process as `kill -9` or a power cut would. Does nothing when none is running.
    func kill() {
        guard let process else { return }
        clock.resume()
        process.die()
        store?.crash()
        network.stopListening(process)
        checker.processDied(process)
        if isUpgradedAtRestart { settings.allowedLevel = .latest }
        self.process = nil
        store = nil
        member = nil
        spanChecker = nil
    }

    /// Describes why the simulated node has not finished its bootstrap or its recovery. A failing test prints this
    /// text.
    var problems: String {
        guard let member else { return "it is not running" }
        let recovery = member.recovery.map { [$0.explanation] } ?? []
        return (member.bootstrapProblems + recovery).joined(separator: "; ")
    }

    /// Replaces the simulated node's disk by an empty one. No process may be running.
    func loseDisk() {
        precondition(process == nil, "a disk was lost while its process was running")
        disk = SimulatedDisk(storeID: StoreID(using: &world.random))
        diskCopy = nil
        checker.diskLost()
    }

    /// Starts the node again with an empty disk, as an operator does with a node that has left the cluster and shall
    /// join it again. Its seed addresses are updated, because the empty disk does not tell where `nodes` have moved.
    func startAnew(among nodes: [SimulatedNode]) {
        kill()
        settings.seeds = settings.seeds.map { seed in nodes.first { Self.address($0.index) == seed }?.address ?? seed }
        checker.formerDisks[id, default: []].append(disk)
        disk = SimulatedDisk(storeID: StoreID(using: &world.random))
        diskCopy = nil
        start()
    }

    /// Takes a snapshot of the node's simulated disk, unless one exists already. The simulation can later restore the
    /// snapshot to test a disk rollback.
    func copyDisk() { diskCopy = diskCopy ?? SimulatedDisk(copying: disk) }

    /// Whether this node could detect a rollback of `other` to the disk snapshot that the simulation took earlier. It
    /// could if it has stored a higher boot counter or write sequence number for `other` than the snapshot contains.
    func knowsLaterDisk(of other: SimulatedNode) -> Bool {
        guard let copy = other.diskCopy, let row = disk.rows[.member(other.id)],
            let known = ClusterNode.latestState(in: row)
        else { return false }
        return known.storeID == copy.storeID
            && (known.bootCounter > copy.bootCounter || known.durableSequence > copy.sequence)
    }

    /// Simulates a restore from an old backup: replaces the node's disk by a copy taken earlier in the simulation. The
    /// copy must exist, and the node must be stopped.
    func rollBackDisk() {
        precondition(process == nil, "a disk was rolled back while its process was running")
        guard let copy = diskCopy.take() else { preconditionFailure("there is no copy of the disk") }
        disk = copy
        checker.diskLost()
    }

    /// Changes the address at which the simulated node listens after its next start. The node must be stopped.
    func move() {
        precondition(process == nil, "an address was changed while its process was running")
        address = "10.1.0.\(index + 1):8080"
        network.move(index, to: address)
    }

    /// Freezes the running process together with the machine's clocks, until `thaw`.
    func pause() {
        process?.freeze(withClocks: true)
        clock.stop()
    }

    /// Resumes the simulated node's process if it is paused, like SIGCONT. If `frozen` is given and is no longer the
    /// node's current process, because the node has restarted, nothing happens.
    func thaw(_ frozen: SimulatedProcess? = nil) {
        guard let process, process.state == .frozen, frozen == nil || frozen === process else { return }
        clock.resume()
        process.thaw()
    }
}

extension Scenario {
    fileprivate func settings(of index: Int, _ random: inout SeededRandom) -> MemberSettings {
        // Each node is started with the addresses of a random subset of the other nodes, since any choice has to lead
        // to the same cluster. The next node is always among them, so that these addresses connect all nodes.
        let isJoining = index >= members
        let next = (index + 1) % members
        // A node that waits to join cannot find the cluster through a member that was removed.
        let needsAll = isJoining && removedNodes > 0
        let seeds = (0..<members).filter { $0 != index && (random.chance(60) || $0 == next || needsAll) }
        var settings = MemberSettings(
            nodeID: SimulatedNode.id(index), seeds: seeds.map(SimulatedNode.address),
            bootstrapExpect: isJoining ? 0 : hasExtraNode ? members - 1 : members,
            replicas: replicas, readQuorum: readQuorum, writeQuorum: writeQuorum, partitions: partitions,
            gcGraceMilliseconds: gcGraceMilliseconds, hintWindowMilliseconds: gcGraceMilliseconds / 2)
        settings.operationTimeoutMilliseconds =
            (index == Self.nodeWithLongTimeout ? nil : shortOperationMilliseconds) ?? timing.operationMilliseconds
        settings.usualOperationTimeoutMilliseconds = shortOperationMilliseconds ?? timing.operationMilliseconds
        settings.replicaTimeoutMilliseconds = timing.replicaMilliseconds
        settings.heartbeatIntervalMilliseconds = timing.heartbeatMilliseconds
        settings.failureTimeoutMilliseconds = timing.failureMilliseconds
        settings.antiEntropyIntervalMilliseconds = antiEntropyIntervalMilliseconds
        settings.recentWriteSlots = 1 << 10
        settings.allowedLevel = earlierLevel ?? (index == nodeBeforeUpgrade ? .previous : .latest)
        settings.streamRetentionMilliseconds = streamRetentionMilliseconds
        settings.outboxesPerShard = outboxesPerShard
        settings.pausesOffers = pausesOffers
        settings.catalogLimits = catalogLimits
        settings.writeLimits = writeLimits
        settings.tokenLimits = tokenLimits
        settings.leapHoldMilliseconds = leapHoldMilliseconds
        return settings
    }
}
