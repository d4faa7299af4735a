internal import Cluster

/// The scripts in which the members change, or B loses its disk, while the disk of one member is full. That disk stays
/// full until the change or the recovery has ended, unless the script shows that they must wait for it.
struct FullDiskScript {
    let run: ScriptedRun

    private var item: ScriptedRequests { run.item }
    private var a: SimulatedNode { run.nodes[0] }
    private var b: SimulatedNode { run.nodes[1] }
    private var full: SimulatedNode { run.nodes[2] }
    private var newcomer: SimulatedNode { run.nodes[3] }

    static func steps(of situation: Situation) -> ((FullDiskScript) -> () -> Void)? {
        switch situation {
        case .fullMemberReplaced: replaceFullMember
        case .fullMemberMissesPoint: replaceAfterRestorePoint
        case .fullMemberStays: replaceOtherMember
        case .fullMemberNeedsCopies: raiseWriteQuorum
        case .fullMembersRemain: removeLastDiskWithRoom
        case .fullMemberCannotVote: replaceMemberWithoutReserve
        case .fullNewcomerLacksTable: joinWithoutTable
        case .fullDiskBesideLoss: recoverBesideEdits
        case .fullDiskWithoutReserve: recoverFromRefusingDisk
        case .fullDiskBlocksFences: recoverBesideStuckFences
        default: nil
        }
    }

    func play(_ steps: (FullDiskScript) -> () -> Void) {
        run.wait(until: "edits work") { [a, b, full].allSatisfy { $0.member?.conditionalWriteProblem == nil } }
        run.putEverywhere("old", item)
        steps(self)()
        freeAllDisks()
    }

    private func freeAllDisks() {
        for node in run.nodes {
            node.disk.health = .good
            node.disk.refusesTable = nil
        }
    }

    private func expect(_ condition: Bool, otherwise complaint: @autoclosure () -> String) {
        if !condition { run.checker.fail(complaint()) }
    }

    private func missWrite(with health: SimulatedDisk.Health) {
        full.disk.health = health
        expectPut("new")
    }

    private func expectPut(_ value: String) {
        let put: ScriptedRequests.Request<Coordinator.WriteAnswer> = item.put(value, at: a)
        run.wait(for: put)
        guard case .done? = put.answer else { return run.checker.fail("a strong write has failed beside a full disk") }
    }

    /// The full disk refuses the status even in its reserve, as that of an earlier release does.
    private func missRestorePoint() {
        full.disk.refusesTable = TableState.archive.name
        let status = ArchiveStatus(sinceMilliseconds: 1, intervalMilliseconds: 1_000)
        a.process?.enqueue { a.member?.coordinator.registerArchive(status) { _ in } }
        run.wait(until: "the archive is registered") { [a, b].allSatisfy { $0.member?.catalog.archiveStatus != nil } }
    }

    private func createTable() -> TableID {
        let name: TableName = run.tableName("fresh")
        expect(run.create(name, at: a) == .done, otherwise: "a table cannot be created beside a full disk")
        return a.disk.tables[name]?.id ?? item.subject.table.id
    }

    /// Leaves a fence on one replica, as a coordinator does that dies.
    private func plantFence(in table: TableID, at node: SimulatedNode) {
        let fence = Version(clock: HybridTimestamp(rawValue: node.disk.highestClock.rawValue + 1), writeID: 1)
        node.store?.submit(fence: fence, at: RowPlace(table: table, key: item.subject.key)) { _ in }
        run.wait(until: "the fence is stored") { !node.disk.fences.isEmpty }
    }

    private func namesFullDisk(_ text: String?) -> Bool {
        guard let text else { return false }
        return text.contains("\(full.id): ") && text.contains("disk is nearly full")
            && !text.contains("\(a.id): ")
    }
}

// Changes of the members.
extension FullDiskScript {
    private func waitUntilChanged(on nodes: [SimulatedNode]) {
        run.wait(until: "the change ends") { nodes.allSatisfy { run.isStable($0, epoch: 3) } }
    }

    private func expectChangeWaits(otherwise complaint: String) {
        run.run(milliseconds: 10_000)
        expect(a.member?.changeStatus != nil, otherwise: complaint)
    }

    private func replaceFullMember() {
        missWrite(with: .reserveOnly)
        run.wait(for: run.otherItem.append("edit", at: a))
        run.wait(until: "the full disk has a fence") { !full.disk.fences.isEmpty }
        run.begin(.replace(full.id, with: newcomer.id), at: a)
        waitUntilChanged(on: [a, b, newcomer])
        expect(run.otherItem.stored(on: full) == nil, otherwise: "a fence has used a reserve that it did not need")
        expect(item.stored(on: newcomer)?.text == "new", otherwise: "the new member lacks an item")
    }

    private func replaceAfterRestorePoint() {
        missRestorePoint()
        replaceFullMember()
    }

    private func replaceOtherMember() {
        missWrite(with: .reserveOnly)
        _ = createTable()
        run.begin(.replace(b.id, with: newcomer.id), at: a)
        waitUntilChanged(on: [a, full, newcomer])
        run.isolate(a)
        run.wait(for: item.get(at: full))
        run.network.reconnectAll()
    }

    private func raiseWriteQuorum() {
        guard let quorums = try? Quorums(replicas: 3, members: 3, read: 1, write: 3) else {
            preconditionFailure("R = 1 and W = 3 are invalid")
        }
        missWrite(with: .reserveOnly)
        run.begin(.setQuorums(quorums), at: a)
        expectChangeWaits(otherwise: "W has risen, although a replica lacks an acknowledged write")
        for node in [a, b, full] {
            let problem: String? = node.member?.changeStatus?.problem
            expect(namesFullDisk(problem), otherwise: "\(node.id) does not name the full disk: \(problem ?? "")")
        }
        freeAllDisks()
        waitUntilChanged(on: [a, b, full])
    }

    private func removeLastDiskWithRoom() {
        for node in [a, full] { node.disk.health = .reserveOnly }
        run.wait(for: item.put("new", at: b, .eventual))
        run.begin(.remove(b.id), at: a)
        expectChangeWaits(otherwise: "a member has left with the only copy of a write")
        freeAllDisks()
        waitUntilChanged(on: [a, full])
    }

    /// The request is refused with the way out, which the script then takes.
    private func replaceMemberWithoutReserve() {
        missWrite(with: .full)
        var reason: String?
        run.request(.remove(full.id), at: a) { reason = $0?.reason ?? "begun" }
        run.wait(until: "the request is answered") { reason != nil }
        expect(namesFullDisk(reason), otherwise: "the answer does not name the full disk: \(reason ?? "")")
        full.kill()
        run.begin(.replace(full.id, with: newcomer.id), at: a)
        waitUntilChanged(on: [a, b, newcomer])
        freeAllDisks()
        full.start()
    }

    private func joinWithoutTable() {
        newcomer.disk.refusesTable = item.subject.table.name
        run.begin(.replace(full.id, with: newcomer.id), at: a)
        expectChangeWaits(otherwise: "a node has joined without the rows of a table")
        freeAllDisks()
        waitUntilChanged(on: [a, b, newcomer])
    }
}

// Recoveries.
extension FullDiskScript {
    private func loseDisk() {
        run.replaceDisk(of: b)
        run.wait(until: "the lost disk is noticed") { b.member?.isRecovering == true }
    }

    private func waitUntilRecovered() {
        run.wait(until: "the lost disk is recovered") { b.member?.isRecovering == false }
        run.wait(until: "all members are alive") { a.member?.members.allSatisfy { !$0.isRecovering } == true }
    }

    /// With B recovering, only the full disk can complete the quorums that settle the fences.
    private func recoverBesideEdits() {
        missWrite(with: .reserveOnly)
        let table: TableID = createTable()
        b.kill()
        plantFence(in: table, at: a)
        run.wait(for: run.otherItem.append("edit", at: a))
        loseDisk()
        waitUntilRecovered()
        expectPut("after")
    }

    private func recoverFromRefusingDisk() {
        b.kill()
        run.wait(for: run.otherItem.put("hinted", at: full))
        run.wait(until: "a hint is stored") { !full.disk.hints.isEmpty }
        full.disk.health = .full
        b.start()
        run.wait(until: "the member is back") { a.member?.members.allSatisfy { $0.state == .alive } == true }
        run.run(milliseconds: 1_000)
        expectPut("new")
        missRestorePoint()
        _ = createTable()
        loseDisk()
        waitUntilRecovered()
        expectPut("after")
    }

    private func recoverBesideStuckFences() {
        for holder in [a, full] {
            plantFence(in: item.subject.table.id, at: holder)
            full.disk.health = .full
            loseDisk()
            run.wait(until: "the recovery names the full disk") { namesFullDisk(b.member?.recovery?.explanation) }
            run.run(milliseconds: 5_000)
            expect(b.member?.isRecovering == true, otherwise: "a recovery has passed an unsettled fence")
            freeAllDisks()
            waitUntilRecovered()
            run.wait(until: "all fences have ended") { run.nodes.allSatisfy(\.disk.fences.isEmpty) }
        }
    }
}

extension Scenario {
    mutating func configureFullDiskScript(_ situation: Situation) {
        switch situation {
        case .fullMembersRemain: (readQuorum, writeQuorum) = (1, 3)
        case .fullDiskBesideLoss, .fullDiskWithoutReserve, .fullDiskBlocksFences: faults.losesDisks = true
        case .fullMemberNeedsCopies: break
        default: joiningNodes = 1
        }
    }
}
