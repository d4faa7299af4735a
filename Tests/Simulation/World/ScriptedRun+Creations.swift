internal import Cluster

// Scripted runs in which two members create one table while a new period of the catalog spreads.
extension ScriptedRun {
    /// Tests that a creator with the new period finds a table that another member has decided on and not yet stored.
    func createBesideUnstoredCreation() {
        let (a, b) = (nodes[0], nodes[1])
        let name = tableName("fresh")
        waitForNextPeriod()
        run(milliseconds: 3_700)
        let read = PeerCall.Operation.readTable(name)
        network.holds = { $0.created != nil || $0.isHeartbeat || !$0.involves(a) && $0.calls.contains(read) }
        b.process?.enqueue { b.member?.createTable(name, trace: .none) { _ in } }
        b.disk.syncMicroseconds = 250_000...250_000
        waitForNextPeriod()
        run(milliseconds: 1)
        a.process?.enqueue { a.member?.createTable(name, trace: .none) { _ in } }
        run(milliseconds: 2)
        // B chooses a generation of the old period, because the new one is still on its way to B's disk.
        network.release { $0.calls.contains(read) }
        var chosen: TableState?
        wait(until: "a member has chosen a generation") {
            chosen = network.held.filter { $0.message.from == b.index }.compactMap(\.message.created).first
            return chosen != nil
        }
        run(milliseconds: 1_000)
        b.disk.syncMicroseconds = SimulatedDisk.usualSyncMicroseconds
        expectEverywhere(chosen)
    }

    /// Tests that a creation which has failed in the new period does not replace a later one, made by members that no
    /// heartbeat has told of that period.
    func createAfterFailedCreation() {
        let (a, b) = (nodes[0], nodes[1])
        let name = tableName("fresh")
        waitForNextPeriod()
        run(milliseconds: 3_700)
        network.holds = { $0.involves(a) && ($0.isHeartbeat || $0.created != nil) }
        waitForNextPeriod()
        a.process?.enqueue { a.member?.createTable(name, trace: .none) { _ in } }
        wait(until: "the table is on one disk") { a.disk.tables[name] != nil }
        a.kill()
        guard create(name, at: b) == .done else { return checker.fail("a majority cannot create a table") }
        let created = b.member?.catalog.live(name)
        a.start()
        expectEverywhere(created)
    }

    private func waitForNextPeriod() {
        let before = nodes[0].disk.tables[Catalog.periodName]
        wait(until: "a period begins") { nodes[0].disk.tables[Catalog.periodName] != before }
    }

    private func expectEverywhere(_ table: TableState?) {
        network.holds = nil
        network.release()
        run(milliseconds: 3_000)
        guard let table, nodes.allSatisfy({ $0.member?.catalog.live(table.id) != nil }) else {
            return checker.fail("one creation of a table has replaced another")
        }
    }
}

extension SimulatedNetwork.Message {
    /// The table that this message creates.
    fileprivate var created: TableState? {
        for case .writeTable(let state) in calls where !state.isDeleted { return state }
        return nil
    }
}
