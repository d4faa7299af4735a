internal import Cluster

/// Compares the scans and snapshots of a table with a key schema with a model, with more members than replicas.
final class WalkScript {
    private struct Reading {
        var items: [ItemKey: [UInt8]] = [:]
        var keys: [ItemKey] = []
        var isComplete = false
        var mayMissWrites = false
    }

    let base: IndexScript
    private(set) var model: [ItemKey: [UInt8]] = [:]
    private var writes = 0

    var run: ScriptedRun { base.run }

    init(_ base: IndexScript) { self.base = base }

    func createTable() {
        base.create(.keySchema(KeySchema([KeyAttribute(ArraySlice("id".utf8), .string)])))
        run.run(milliseconds: 100)
    }

    func play() {
        createTable()
        compareAll(at: base.a, limits: [10])
        // Most partitions are empty, and one has many rows.
        write((0..<3).map { Self.key($0) } + (0..<30).map { Self.key(3, sortedAt: $0) })
        for node in run.nodes { compareAll(at: node, limits: [7]) }
        write((4..<300).map { Self.key($0) })
        write(stride(from: 4, to: 300, by: 3).map { Self.key($0) }, deletes: true)
        compareAll(at: base.b, limits: [1, 20, 1_000])
        compareSegments()
        compareBesideStaleReplica()
        compareBesideFrozenMembers()
        stopAtLostPartition()
    }

    static func key(_ number: Int, sortedAt place: UInt8 = 0) -> ItemKey {
        ItemKey(partitionKey: Array("item-\(number)".utf8), sortKey: [place])
    }

    func write(_ keys: [ItemKey], deletes: Bool = false) {
        writes += 1
        let value = Array(IndexedTable.value("write-\(writes)", city: 1).utf8)
        let replies = keys.map { key in
            model[key] = deletes ? nil : value
            return base.begin(base.a) { coordinator, table, completion in
                guard deletes else {
                    return coordinator.put(value, key, in: table, .strong, trace: .none, completion: completion)
                }
                coordinator.delete(key, in: table, .strong, trace: .none, completion: completion)
            } as IndexScript.Reply<Coordinator.WriteAnswer>
        }
        for answer in replies.map(base.wait) {
            base.expect(answer?.isDone == true || answer == .noItem, otherwise: "a write has failed: \(answer as Any)")
        }
        run.run(milliseconds: 50)
    }

    /// Without a lower bound, as in an export, the range also has room for plain keys.
    private func compareAll(at node: SimulatedNode, limits: [Int]) {
        let ways: [(Consistency, Bool)] = [(.strong, false), (.strong, true), (.eventual, false), (.eventual, true)]
        for limit in limits {
            for (level, isReverse) in ways {
                let start = run.world.random.chance(50) ? ItemKey.compositePrefix(hash: 0) : nil
                compare(level, at: node) {
                    $0.limit = limit
                    $0.reverse = isReverse
                    $0.start = start
                }
            }
        }
    }

    private func compareSegments() {
        let width = UInt64.max / 7
        for segment in UInt64(0)..<7 {
            compare(.strong, at: base.c) {
                $0.maximumBytes = 400
                $0.reverse = segment % 2 == 1
                $0.start = ItemKey.compositePrefix(hash: width * segment)
                $0.end = ItemKey.compositePrefix(hash: width * (segment + 1))
            }
        }
    }

    private func compareBesideStaleReplica() {
        for other in run.nodes where other !== base.c { run.cut(base.c, from: other) }
        write((0..<100).map { Self.key($0) })
        write((100..<150).map { Self.key($0) }, deletes: true)
        base.reconnect()
        for node in [base.c, base.a] { compareAll(at: node, limits: [25]) }
    }

    /// With zones, a whole one is frozen.
    private func compareBesideFrozenMembers() {
        let frozen = run.nodes.count == 9 ? [run.nodes[1], run.nodes[4], run.nodes[7]] : [run.nodes[1]]
        for node in frozen { node.process?.freeze() }
        for level in [Consistency.strong, .eventual] {
            compare(level, at: base.a) {
                $0.limit = 40
                $0.start = ItemKey.compositePrefix(hash: 0)
            }
        }
        for node in frozen { node.thaw() }
        run.run(milliseconds: 2_500)
    }

    /// Two replicas of some partitions are cut off, so a strong scan must not get past them.
    private func stopAtLostPartition() {
        let lost = Self.key(200)
        let holders = run.nodes.filter { $0.disk.item(base.table(at: $0).id, lost) != nil && $0 !== base.a }
        for holder in holders.prefix(2) { run.cut(base.a, from: holder) }
        var range = PageRequest(table: base.table(at: base.a))
        range.limit = 10
        range.start = ItemKey.compositePrefix(hash: 0)
        let reading = read(range, .strong, at: base.a)
        base.expect(!reading.isComplete, otherwise: "a strong scan has passed a partition without a quorum")
        base.expect(
            reading.keys == Array(model.keys.sorted().prefix(reading.keys.count)),
            otherwise: "a strong scan has left out items before its failure")
    }

    private func compare(_ level: Consistency, at node: SimulatedNode, _ describe: (inout PageRequest) -> Void) {
        var range = PageRequest(table: base.table(at: node))
        describe(&range)
        let reading = read(range, level, at: node)
        let wanted = model.filter { KeyRange(of: range).contains($0.key) }
        let order = range.reverse ? Array(wanted.keys.sorted().reversed()) : wanted.keys.sorted()
        base.expect(reading.isComplete, otherwise: "a scan has failed after \(reading.keys.count) items")
        base.expect(reading.keys == order, otherwise: "the \(reading.keys.count) keys of a scan are not the model's")
        base.expect(reading.items == wanted, otherwise: "a scan has an outdated value")
        base.expect(!reading.mayMissWrites, otherwise: "a scan warns although a quorum of each partition has answered")
    }

    private func read(_ range: PageRequest, _ level: Consistency, at node: SimulatedNode) -> Reading {
        var range = range
        var reading = Reading()
        // No scan of the model's rows and tombstones has more pages.
        for _ in 0..<400 {
            let answer = base.ask(node) { [range] coordinator, _, completion in
                coordinator.page(range, level, trace: .none, completion: completion)
            }
            guard case .page(let page)? = answer else { break }
            base.expect(page.entries.count <= range.limit, otherwise: "a page has more items than its limit")
            base.expect(page.isProper(for: range), otherwise: "a page leaves its range or its order")
            for entry in page.entries { reading.items[entry.key] = entry.item.value }
            reading.keys += page.entries.map(\.key)
            if page.mayMissWrites { reading.mayMissWrites = true }
            reading.isComplete = page.next == nil
            guard let next = page.next else { break }
            base.expect(ItemKey(ofAnyForm: next.bytes) != nil, otherwise: "a cursor is no valid key")
            range.after = next.bytes
        }
        return reading
    }
}
