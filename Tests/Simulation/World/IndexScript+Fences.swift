internal import Cluster

// `Situation` describes each of these scripts.
extension IndexScript {
    func attemptFoundBehindFence() {
        create()
        put(city: 1)
        let first = stored(on: a)
        run.network.holds = { $0.isPut }
        let change = beginChange(city: 2, .kept, at: a)
        run.wait(until: "a holds the attempt") { stored(on: a) != first }
        let place = RowPlace(table: table(at: a).id, key: IndexedTable.key(0))
        for node in [b, c] { node.store?.submit(fence: nextVersion(0), at: place) { _ in } }
        run.run(milliseconds: 30)
        run.network.holds = nil
        run.network.release()
        guard case .written(let item, let replaced)? = wait(for: change) else { return run.checker.fail("no change") }
        run.run(milliseconds: 30)
        let step = stored(on: a)?.lineage?.steps.first { $0.identity != .rewrite }
        expect(item.version == step?.version, otherwise: "a change has another ETag than its repetition would get")
        expect(replaced?.value == first?.value, otherwise: "a change reports that it has replaced its own item")
    }

    func damageBehindFence() {
        create()
        put(city: 1)
        let place = RowPlace(table: table(at: a).id, key: IndexedTable.key(0))
        c.store?.submit(fence: nextVersion(0), at: place) { _ in }
        run.wait(until: "c has the fence") { !c.disk.fences.isEmpty }
        c.disk.damage(SimulatedDisk.Address(table: place.table, key: place.key), foundAt: run.world.now)
        run.wait(until: "the row is restored and its fence settled") { c.disk.damaged.isEmpty && c.disk.fences.isEmpty }
        expect(city(at: c) == 1, otherwise: "a restored item is wrong")
    }

    func damageBehindFenceInChange() {
        create()
        put(city: 1)
        let (leaving, damaged) = (run.replicas[1], run.replicas[2])
        run.network.holds = { $0.asksToSettle }
        run.begin(.remove(leaving.id), at: run.replicas[0])
        run.wait(until: "all members use the record") { run.nodes.allSatisfy { $0.member?.record?.next != nil } }
        let place = RowPlace(table: table(at: a).id, key: IndexedTable.key(0))
        let clock = HybridTimestamp(rawValue: damaged.disk.highestClock.rawValue + 1)
        damaged.store?.submit(fence: Version(clock: clock, writeID: 2), at: place) { _ in }
        run.wait(until: "the replica has the fence") { !damaged.disk.fences.isEmpty }
        damaged.disk.damage(SimulatedDisk.Address(table: place.table, key: place.key), foundAt: run.world.now)
        run.wait(until: "the row is restored during the change") { damaged.disk.damaged.isEmpty }
        run.network.holds = nil
        run.wait(until: "the member has left") { leaving.member?.hasLeft == true }
        expect(city(at: damaged) == 1, otherwise: "a restored item is wrong")
    }
}
