internal import Cluster
internal import HistoryChecker

/// Checks the rules that every simulated run must keep. It receives the result of each operation when a node answers,
/// and what each client observed. The first violation fails the run.
final class InvariantChecker {
    /// The item that an operation reads or writes: a table and a key. A table that is dropped and created again counts
    /// as another table.
    struct Subject {
        let table: TableState
        let key: ItemKey

        var name: String { "\(table.name)#\(table.generation)/\(String(decoding: key.bytes, as: UTF8.self))" }
    }

    /// An operation that a simulated node coordinates for a client, with the state of the run at its beginning, which
    /// the checker needs to judge the result.
    final class PendingOperation {
        let subject: Subject
        let process: SimulatedProcess
        let begun: UInt64
        let consistency: Consistency
        /// The number of disks that were lost in the simulated run before this operation began. Each disk lost after
        /// that may have held the written item, so the checker allows for it when it counts the item's copies.
        let lostBefore: Int
        /// How many microseconds the coordinator's process had been frozen in total when the operation began. The
        /// checker needs it to leave out frozen time when it checks that the operation was answered in time.
        let frozenBefore: UInt64
        let pausedBefore: UInt64
        /// Returns whether the coordinator currently has an estimate of cluster time (the median of the members'
        /// clocks), and the estimate's error bound. The simulation allows for this error when it checks that a later
        /// write has a higher version.
        let clusterTime: () -> ClusterTimeStatus
        let timeBefore: ClusterTimeStatus
        /// The epoch of the coordinator's cluster record when the operation began.
        fileprivate(set) var epoch: UInt32 = 0
        var isAnswered = false

        init(
            _ subject: Subject, _ process: SimulatedProcess, _ consistency: Consistency, lostBefore: Int, now: UInt64,
            clusterTime: @escaping () -> ClusterTimeStatus
        ) {
            self.clusterTime = clusterTime
            timeBefore = clusterTime()
            self.subject = subject
            self.process = process
            self.consistency = consistency
            self.lostBefore = lostBefore
            begun = now
            frozenBefore = process.frozenMicroseconds
            pausedBefore = process.pausedMicroseconds
        }
    }

    private let world: World
    private let scenario: Scenario
    /// Returns the disks of all simulated machines, by member index. The checker looks for acknowledged writes on them.
    var disks: () -> [SimulatedDisk] = { [] }
    /// Returns the disks of the machines that hold the replicas of a key. The checker looks for outdated items on them.
    var replicas: (ItemKey) -> [SimulatedDisk] = { _ in [] }
    var disk: (NodeID) -> SimulatedDisk? = { _ in nil }
    private(set) var lostDisks = 0
    /// The disks that nodes had before they left the cluster and were started anew.
    var formerDisks: [NodeID: [SimulatedDisk]] = [:]
    private(set) var failure: String?
    var onConditionalWrite: (StoredItem) -> Void = { _ in }
    private(set) var repairs = RepairCounts()
    private(set) var offers = OfferCounts()
    /// How many messages the nodes have refused because the sender had another cluster record.
    private(set) var recordRefusals = 0
    /// The configurations that the cluster had during the run, by their version number. The checker reads from them
    /// which W and which members there were.
    private var records: [UInt32: ClusterRecord] = [:]
    private var pending: [PendingOperation] = []
    private var histories: [KeyHistory] = []
    private var historyIndexes: [String: Int] = [:]
    /// The highest acknowledged version of each item, by the item's name. When the simulation ends, at least one node's
    /// disk must hold that version or a newer one.
    private var acknowledged: [String: (subject: Subject, version: Version)] = [:]
    /// The time at which the deletion of each deleted table was acknowledged. Strong operations that begin later must
    /// not find the table.
    private var deletions: [TableID: UInt64] = [:]
    private var writeOrder = WriteOrderChecker()
    /// The versions of all acknowledged writes, by the name of the item. They show whether two writes of an item got
    /// the same version.
    private var versions: [String: Set<Version>] = [:]
    private var denials = DenialChecker()
    /// For each table, when a strong write to it was first acknowledged.
    private var firstWrites: [TableID: UInt64] = [:]
    private var conditionalItems: [RowPlace: [Version: StoredItem]] = [:]

    init(_ world: World, _ scenario: Scenario) {
        self.world = world
        self.scenario = scenario
    }

    /// Fails the simulation run and records `sentence` as the reason. Later failures of the same run are ignored.
    func fail(_ sentence: String) {
        guard failure == nil else { return }
        failure = sentence
        world.note("FAIL  \(sentence)")
    }

    func formed(_ record: ClusterRecord, by node: NodeID) {
        world.note("\(node) works with epoch \(record.epoch) of cluster \(record.clusterID)")
        if scenario.script == .founderLosesDisk, record.epoch == 1 { return }
        let known = records[record.epoch] ?? record
        if known != record { return fail("two clusters formed: \(node) has a different record") }
        records[record.epoch] = record
    }
}

// The checks that the simulation makes of each client operation when a node has answered it.
extension InvariantChecker {
    /// Starts tracking a client operation, so that the simulation can check the node's response. The caller must pass
    /// the returned object and the response to `complete` exactly once, unless the simulated node crashes first.
    func begin(
        _ subject: Subject, on process: SimulatedProcess, of member: ClusterNode, _ consistency: Consistency
    ) -> PendingOperation {
        let operation = PendingOperation(
            subject, process, consistency, lostBefore: lostDisks, now: world.now, clusterTime: { member.clusterTime })
        operation.epoch = member.record?.epoch ?? 0
        pending.append(operation)
        return operation
    }

    func complete(_ operation: PendingOperation, _ answer: Coordinator.WriteAnswer) {
        finish(operation, answer.transcriptText)
        switch answer {
        case .done(let version):
            requireDeadline(operation)
            requireHolders(of: version, operation, "a write was acknowledged")
            checkDeletion(operation)
            checkUniqueness(version, operation)
            recordAcknowledged(version, operation)
            checkOrder(version, operation)
            let table = operation.subject.table.id
            if operation.consistency == .strong, firstWrites[table] == nil { firstWrites[table] = world.now }
        case .noItem:
            requireDeadline(operation)
            checkDeletion(operation)
        case .noTable: checkAbsence(operation)
        case .unavailable(let unavailable):
            checkTimeout(operation, unavailable)
            if scenario.isOverload, unavailable.outcome == .unknown {
                fail("a healthy cluster does not know the outcome of a write of \(operation.subject.name)")
            }
        }
    }

    func complete(_ operation: PendingOperation, _ answer: Coordinator.ReadAnswer) {
        finish(operation, answer.transcriptText)
        switch answer {
        case .found(let item):
            if operation.consistency == .strong {
                requireHolders(of: item.version, operation, "a strong read was answered")
            }
            requireDeadline(operation)
            checkDeletion(operation)
        case .noItem:
            requireDeadline(operation)
            checkDeletion(operation)
        case .noTable: checkAbsence(operation)
        case .unavailable(let unavailable): checkTimeout(operation, unavailable)
        }
    }

    func complete(_ operation: PendingOperation, _ answer: Coordinator.ChangeAnswer) {
        switch answer {
        case .written(let item, _): complete(operation, Coordinator.WriteAnswer.done(item.version))
        case .unchanged(let item, _): complete(operation, item.map { Coordinator.ReadAnswer.found($0) } ?? .noItem)
        case .noTable: complete(operation, Coordinator.WriteAnswer.noTable)
        case .unavailable(let unavailable): complete(operation, Coordinator.WriteAnswer.unavailable(unavailable))
        case .unsupported: finish(operation, "unsupported")
        case .repeated, .otherRequest: fail("a conditional write of \(operation.subject.name) met itself: \(answer)")
        }
    }

    private func finish(_ operation: PendingOperation, _ answer: @autoclosure () -> String) {
        if operation.isAnswered {
            return fail("an operation on \(operation.subject.name) was answered twice: \(answer())")
        }
        operation.isAnswered = true
        pending.removeAll { $0 === operation }
        let limit = scenario.timing.operationMilliseconds * 1000
        // An operation may take a little longer than its timeout: nodes check their timeouts periodically, and the
        // clock of a machine may run up to a tenth slow.
        let slack = limit / 5 + 100_000
        let took = unfrozenMicroseconds(of: operation)
        if took > limit + slack {
            fail("an operation on \(operation.subject.name) was answered after \(took) us, the timeout is \(limit) us")
        }
    }

    /// How long the operation has taken, without the time for which the coordinator's process was frozen. The checker
    /// compares this with the operation timeout.
    private func unfrozenMicroseconds(of operation: PendingOperation) -> UInt64 {
        world.now - operation.begun - (operation.process.frozenMicroseconds - operation.frozenBefore)
    }

    /// Checks that a strong operation did not succeed after its timeout, even with a frozen coordinator. A member that
    /// has lost its disk relies on this: it waits out the timeout before it rejoins read quorums, so that no operation
    /// can still succeed with an acknowledgement from the lost disk.
    private func requireDeadline(_ operation: PendingOperation) {
        guard operation.consistency == .strong else { return }
        let limit = scenario.timing.operationMilliseconds * 1000
        let took = world.now - operation.begun - (operation.process.pausedMicroseconds - operation.pausedBefore)
        // A strongly consistent operation must finish within the operation timeout. An extra eighth is allowed, because
        // the coordinator's simulated clock may run up to 10 % slow.
        if took > limit + limit / 8 + 2_000 {
            fail("a strong operation on \(operation.subject.name) took \(took) us, the timeout is \(limit) us")
        }
    }

    private func checkTimeout(_ operation: PendingOperation, _ unavailable: Unavailable) {
        guard case .timedOut = unavailable.reason else { return }
        let limit = scenario.timing.operationMilliseconds * 1000
        let took = world.now - operation.begun
        if took < limit - limit / 5 {
            fail("an operation on \(operation.subject.name) timed out after \(took) us, the timeout is \(limit) us")
        }
    }

    /// Checks that enough disks hold the version that an operation wrote or read: W disks after a strong operation, so
    /// that the loss of W - 1 disks cannot lose the version, and one after an eventual write.
    private func requireHolders(of version: Version, _ operation: PendingOperation, _ event: String) {
        // Each disk lost since the operation began lowers the required number of copies by one, because a replica may
        // have acknowledged the write and then lost its disk.
        let lost = lostDisks - operation.lostBefore
        // A membership change may lower the write quorum W. So a strong write has to be on only as many disks as the
        // smallest W of the records under which the operation may have run.
        let possible = records.values.filter { $0.epoch >= operation.epoch }
        let writeQuorum = possible.map(\.quorums.write).min() ?? scenario.writeQuorum
        let required = (operation.consistency == .strong ? writeQuorum : 1) - lost
        let holders = disks().count { $0.holds(version, of: operation.subject, partitions: scenario.partitions) }
        if holders < required {
            fail("\(event) for \(operation.subject.name), but only \(holders) of \(required) disks hold its version")
        }
    }

    private func recordAcknowledged(_ version: Version, _ operation: PendingOperation) {
        let name = operation.subject.name
        // An acknowledged eventual write is perhaps on one disk only. In a run that loses disks, damages items or
        // removes members that have failed, it can be lost, so the simulation does not check that it is still there.
        let losesData = scenario.faults.losesDisks || scenario.faults.damageIntervalMilliseconds != nil
            || scenario.removedNodesFail
        if operation.consistency == .eventual, losesData { return }
        if let known = acknowledged[name], known.version >= version { return }
        acknowledged[name] = (operation.subject, version)
    }

    /// Checks that no other write of the key has the same version. With one version for two writes, replicas could keep
    /// different values.
    private func checkUniqueness(_ version: Version, _ operation: PendingOperation) {
        let name = operation.subject.name
        if !versions[name, default: []].insert(version).inserted {
            fail("two writes of \(name) were acknowledged with the same version")
        }
    }

    /// Checks that a write has a higher version than all writes of the same key that had ended before it began. Only
    /// runs in which a minority of the clocks is wrong are checked.
    private func checkOrder(_ version: Version, _ operation: PendingOperation) {
        let (before, after) = (operation.timeBefore, operation.clusterTime())
        guard scenario.faults.wrongClocks != nil, before.isAgreed, after.isAgreed else { return }
        let write = WriteOrderChecker.Write(
            begun: operation.begun, ended: world.now, version: version,
            errorMicroseconds: max(before.errorMicroseconds, after.errorMicroseconds) / 1_000 * 1_000)
        if let hidden = writeOrder.add(write, of: operation.subject.name) {
            fail(
                "a write of \(operation.subject.name) at \(write.begun) us has a lower version than one that ended at "
                    + "\(hidden.ended) us, although both went through members that know the time")
        }
    }

    func stored(_ write: ReplicaWrite, by node: Int) {
        denials.stored(write, by: node)
        checkValue(of: write)
    }

    /// Records that the write of this unique text was answered as not applied, or with a false condition.
    func deny(_ text: String, of subject: Subject, _ consistency: Consistency) {
        denials.deny(text, of: subject, isStrong: consistency == .strong)
    }

    private func checkDenials() {
        // Copies on a lost disk or on a former replica count in no quorum, so only those on all nodes prove an effect.
        let keepsReplicas = lostDisks == 0 && records.count == 1 && scenario.faults.damageIntervalMilliseconds == nil
        let quorum = keepsReplicas ? scenario.writeQuorum : disks().count
        if let violation = denials.violation(quorum: quorum) { fail(violation) }
    }

    /// Checks that a strong operation does not miss a table which has items, and which no client deletes.
    private func checkAbsence(_ operation: PendingOperation) {
        guard operation.consistency == .strong, !scenario.recreatesTables, scenario.script == nil,
            let written = firstWrites[operation.subject.table.id], written < operation.begun
        else { return }
        fail("a strong operation did not find the table of \(operation.subject.name), which nobody has deleted")
    }

    /// Fails the simulation if replicas store different results of conditional writes under the same version.
    private func checkValue(of write: ReplicaWrite) {
        guard write.item.lineage != nil else { return }
        onConditionalWrite(write.item)
        let place = RowPlace(table: write.table, key: write.key)
        let known = conditionalItems[place, default: [:]].updateValue(write.item, forKey: write.item.version)
        if let known, known != write.item { fail("two different items were stored under one version") }
    }

    func diskLost() { lostDisks += 1 }

    /// Checks that the replica to which a hint was delivered now holds the hint's version or a newer one. The check is
    /// skipped if the simulation has wiped a disk or is set up to corrupt data.
    func delivered(_ hint: Hint, by node: NodeID) {
        repairs.hintsDelivered += 1
        let record = records.sorted { $0.key < $1.key }.map(\.value).first { hint.target.rawValue < $0.members.count }
        guard let id = record?.members[hint.target].nodeID, let target = disk(id), lostDisks == 0,
            scenario.faults.damageIntervalMilliseconds == nil,
            let table = target.tables.values.first(where: { $0.id == hint.write.table })
        else { return }
        let subject = Subject(table: table, key: hint.write.key)
        // The sender's disk may store the settlement only after the target has left, and has been started anew.
        let disks: [SimulatedDisk] = [target] + formerDisks[id, default: []]
        if disks.contains(where: { $0.holds(hint.write.item.version, of: subject, partitions: scenario.partitions) }) {
            return
        }
        fail("\(node) settled a hint of \(subject.name) as delivered, but the target does not hold its version")
    }

    /// Checks that a strong operation that began after the acknowledged deletion of its table did not find the table.
    private func checkDeletion(_ operation: PendingOperation) {
        guard operation.consistency == .strong, let deleted = deletions[operation.subject.table.id],
            deleted < operation.begun
        else { return }
        fail("a strong operation found \(operation.subject.name), but its table was deleted before it began")
    }

    /// Records when a client received the acknowledgement of a table's deletion. Strong operations that begin later
    /// must not find the table.
    func tableDeleted(_ table: TableState) {
        if deletions[table.id] == nil { deletions[table.id] = world.now }
    }

    func processDied(_ process: SimulatedProcess) {
        pending.removeAll { $0.process === process }
    }
}

// Checks made at the end of a simulated run: the results that clients received must be consistent, and the disks must
// have lost no acknowledged write.
extension InvariantChecker {
    func record(_ operation: HistoryOperation, of subject: Subject) {
        let name = subject.name
        world.transcript.mix(operation.called)
        switch (operation.action, operation.outcome) {
        case (.put(let text), .notApplied), (.append(let text), .notApplied):
            deny(text, of: subject, operation.isStrong ? .strong : .eventual)
        default: break
        }
        if let index = historyIndexes[name] {
            histories[index].append(operation)
        } else {
            historyIndexes[name] = histories.count
            histories.append(KeyHistory(key: name, operations: [operation]))
        }
    }

    var operationCount: Int { histories.reduce(0) { $0 + $1.operations.count } }
    var strongCount: Int { histories.reduce(0) { $0 + $1.strongCount } }

    /// Checks that no disk holds an item older than an acknowledged write of it: no deleted or overwritten value has
    /// come back. Called when the replicas have converged and before anything else is written.
    func checkDisks() {
        for (subject, version) in acknowledged.sorted(by: { $0.key < $1.key }).map(\.value) {
            for disk in replicas(subject.key) {
                guard let item = disk.item(subject.table.id, subject.key), item.version < version else { continue }
                let kind = item.isTombstone ? "a tombstone" : "a value"
                fail("a disk holds \(kind) of \(subject.name) that is older than an acknowledged write")
            }
        }
    }

    /// Checks at the end of a simulated run that every operation was answered, that no acknowledged write was lost, and
    /// that the reads and writes of each key satisfy the consistency guarantees.
    func checkEndOfRun() {
        if let stuck = pending.first { fail("an operation on \(stuck.subject.name) was never answered") }
        for (subject, version) in acknowledged.sorted(by: { $0.key < $1.key }).map(\.value) {
            if !disks().contains(where: { $0.holds(version, of: subject, partitions: scenario.partitions) }) {
                fail("an acknowledged write of \(subject.name) was lost: no disk holds its version or a newer one")
            }
        }
        checkDenials()
        for history in histories {
            if let violation = history.violation() { fail("\(violation)") }
        }
    }
}

extension SimulatedDisk {
    /// Checks that a write is not lost on this simulated disk. Returns true if the disk holds `version` of the item or
    /// a newer one. Also returns true if a deletion explains the absence: the item's table was deleted, or a newer
    /// tombstone of the key may have been purged.
    func holds(_ version: Version, of subject: InvariantChecker.Subject, partitions: Int) -> Bool {
        if let held = item(subject.table.id, subject.key) {
            if held.version >= version { return true }
        } else if mark(of: KeyPlace(key: subject.key, partitions: partitions).partition).purged >= version.clock {
            return true
        }
        guard let known = tables[subject.table.name] else { return dropped.contains(subject.table.id) }
        return known.generation > subject.table.generation
            || known.generation == subject.table.generation && known.isDeleted
    }
}

/// Passes the events of one simulated node, such as detecting a peer's failure, to the invariant checker and to the log
/// of the simulated run.
final class CheckingObserver: ClusterObserver {
    private let id: NodeID
    private let checker: InvariantChecker

    init(_ id: NodeID, _ checker: InvariantChecker) {
        self.id = id
        self.checker = checker
    }

    func bootstrapped(_ record: ClusterRecord) { checker.formed(record, by: id) }
    func memberChanged(_ member: NodeID, to state: MemberState) { checker.note("\(id) sees \(member) as \(state)") }
    func noted(_ event: ClusterEvent) {
        if case .changed(let record) = event { return checker.formed(record, by: id) }
        checker.note("\(id): \(event)")
        checker.count(event)
    }

    func tableChanged(_ state: TableState) { checker.note("\(id) applies \(state.transcriptText)") }
    func sent(_ write: SentWrite) {}
    func readRemotely(_ read: RemoteRead) {}
    func received(_ operation: ReceivedOperation) {}
}

extension InvariantChecker {
    func count(_ event: ClusterEvent) {
        switch event {
        case .compared(_, let comparison): repairs.rowsRepaired += comparison.pulled + comparison.pushed
        case .purged(_, let tombstones): repairs.tombstonesPurged += tombstones
        case .refusedOtherRecord: recordRefusals += 1
        case .fencing(.offer(let result)): offers[result] += 1
        case .storeReplaced(let cause):
            if cause.hasSuffix("reverted"), scenario.script != .machineReverted { fail("a false alarm: \(cause)") }
        case .recovered: repairs.disksRecovered += 1
        case .missed(let write, _):
            if scenario.isOverload { fail("a write misses a replica of a healthy cluster, node-\(write.target)") }
        default: break
        }
    }

    func note(_ line: @autoclosure () -> String) { world.note(line()) }
}
