internal import Backups
internal import Cluster

/// The scripts for restore points, which `Situation` describes. Each point is taken at node a.
struct ArchiveScript {
    let base: IndexScript
    private let client: ArchiveClient

    init(_ base: IndexScript) {
        self.base = base
        client = ArchiveClient(base.run.world, base.run.checker)
    }

    private var run: ScriptedRun { base.run }
    private var a: SimulatedNode { base.a }
    private var b: SimulatedNode { base.b }
    private var c: SimulatedNode { base.c }

    static func steps(of situation: Situation) -> ((ArchiveScript) -> () -> Void)? {
        switch situation {
        case .pointsOfDisputedKeys: disputeKeys
        case .pointLosesMember: loseMember
        case .pointsInDoubt: doubtLogs
        case .pointOfMovedItem: moveItem
        case .pointsOfIntents: commitWithoutRows
        case .pointBesideWrites: cutBesideWrites
        case .pointsOfNewTable: recreateTable
        case .pointsThinned: thin
        case .pointsOfTwoAgents: replaceAgent
        case .pointAfterDamage: damageFile
        case .pointsAfterSlips: slip
        default: nil
        }
    }

    func play(_ situation: Situation) {
        base.create()
        Self.steps(of: situation)?(self)()
    }

    /// Makes a point, which must lack exactly the `absent` members, and compare all items only if `inDoubt`.
    @discardableResult
    private func point(without absent: SimulatedNode..., inDoubt: Bool = false) -> ArchiveClient.Point? {
        let point = client.makePoint(at: a)
        base.expect(point?.manifest.missing == absent.map(\.id.description), otherwise: "a point has other members")
        let doubt = point?.manifest.doubt
        base.expect(inDoubt || doubt == nil, otherwise: "a point has read all items, because \(doubt ?? "")")
        return point
    }

    private func version(_ step: UInt64) -> Version {
        let created = HybridTimestamp(milliseconds: base.table(at: a).createdAtMilliseconds)
        return Version(clock: HybridTimestamp(rawValue: created.rawValue + step), writeID: 2)
    }

    /// Stores a row on some replicas only, as a coordinator does that dies.
    private func plant(_ item: StoredItem, at key: ItemKey, in table: TableState? = nil, on nodes: [SimulatedNode]) {
        let write = ReplicaWrite(table: (table ?? base.table(at: a)).id, key: key, item: item)
        for node in nodes { node.store?.submit(write) { _ in } }
        run.run(milliseconds: 30)
    }

    private func plant(_ key: Int, step: UInt64, on nodes: SimulatedNode...) {
        let item = StoredItem(version: version(step), isTombstone: false, value: Array("\(step)".utf8))
        plant(item, at: IndexedTable.key(key), on: nodes)
    }

    private func adoptEverywhere(_ state: TableState) {
        for node in run.nodes { _ = base.ask(node) { $0.services.tables.adopt(state, completion: $2) } }
    }

    private func disputeKeys() {
        plant(1, step: 10, on: c)
        point(inDoubt: true)
        plant(0, step: 10, on: c)
        point()
        base.withoutC {
            point(without: c)
            plant(0, step: 5, on: a, b)
            point(without: c)
        }
        base.expect(point()?.content.items.map(\.item.text) == ["10", "10"], otherwise: "a returned row is missing")
        for key in 0...1 { plant(key, step: 10, on: a) }
        point()
        base.expect(point()?.manifest.part == nil, otherwise: "a dispute outlasts its write quorum")
    }

    private func loseMember() {
        point(inDoubt: true)
        plant(0, step: 1, on: c)
        client.afterCut = { for token in (c.store?.snapshots ?? [:]).keys { c.store?.endSnapshot(token) } }
        point(without: c)
        client.afterCut = {}
        base.expect(point()?.content.items.count == 1, otherwise: "the row of a member that was left out is missing")
    }

    private func doubtLogs() {
        plant(0, step: 1, on: c)
        base.withoutC { point(without: c, inDoubt: true) }
        run.wait(until: "all members log") { run.nodes.allSatisfy { $0.member?.catalog.logsForArchive == true } }
        point(inDoubt: true)
        point()

        var short = TableState.archive
        short.options = TableOptions([.feed(.bytes, LogRetention.allowedBytes.lowerBound)], version: version(1))
        adoptEverywhere(short)
        plant(1, step: 1, on: a, b, c)
        for step in 1...70 { plant(2, step: UInt64(step), on: a, b, c) }
        point(inDoubt: true)

        let later = (a.member?.clusterMilliseconds ?? 0) + 2 * 86_400_000
        guard let lapsed = a.member?.catalog.lapsedArchive(nowMilliseconds: later) else {
            return run.checker.fail("a registration does not lapse")
        }
        adoptEverywhere(lapsed)
        base.expect(a.disk.logs[TableState.archive.id] == nil, otherwise: "a log outlasts its registration")
        plant(3, step: 1, on: a, b, c)
        point(inDoubt: true)
        point()
    }

    private func moveItem() {
        point(inDoubt: true)
        base.put(city: 1)
        base.removeReplica()
        let point = client.makePoint(at: base.members[0])
        base.expect(point?.content.items.count == 1, otherwise: "a point lacks an item that has moved")
    }

    private func commitWithoutRows() {
        func prepare(_ keys: [Int], id: Version) -> StoredItem {
            let intent = Intent(.put(Array("1".utf8), .never), of: .init(id: id, age: id, requestID: [49]))
            let row = StoredItem(version: version(1), isTombstone: true, value: [], intent: intent)
            for key in keys { plant(row, at: IndexedTable.key(key), on: run.nodes) }
            let record = CommitRecord(items: keys.map { .init(IndexedTable.key($0), in: base.table(at: a)) })
            return StoredItem(version: id, isTombstone: false, value: record.encoded)
        }
        adoptEverywhere(.transactions)
        point(inDoubt: true)
        let committed = prepare([0, 1], id: version(2))
        base.expect(point()?.content.items.count == 0, otherwise: "a point has an open transaction")
        plant(committed, at: CommitRecord.key(of: version(2)), in: .transactions, on: [a, b])
        base.expect(point()?.content.items.count == 2, otherwise: "a point lacks a committed transaction")

        let closed = prepare([2, 3], id: version(3))
        plant(closed, at: CommitRecord.key(of: version(3)), in: .transactions, on: [c])
        plant(StoredItem(tombstone: version(4)), at: CommitRecord.key(of: version(3)), in: .transactions, on: [a, b])
        base.expect(point()?.content.items.count == 2, otherwise: "a point has a transaction that was closed")
    }

    /// The cut waits for c, while a goes on writing.
    private func cutBesideWrites() {
        point(inDoubt: true)
        base.withoutC {
            for step in 0..<20 { run.world.after(step * 100_000) { _ = base.beginPut(city: step % 10, at: a) } }
            guard let point = point(without: c) else { return }
            let written = point.content.items.map(\.item.version.clock.milliseconds)
            base.expect(
                written.count == 1 && written.allSatisfy { $0 <= point.link.momentMilliseconds },
                otherwise: "a point has a write from after its moment")
        }
    }

    private func recreateTable() {
        base.put(0, city: 1)
        point(inDoubt: true)
        _ = base.ask(a) { $0.deleteTable($1.name, trace: .none, completion: $2) }
        base.create()
        base.put(1, city: 2)
        base.expect(point()?.content.items.count == 1, otherwise: "a new table has the items of a deleted one")
        base.configure(.consistency(.strong))
        point()
    }
}
