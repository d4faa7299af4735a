internal import Cluster

/// Compares the queries of a global index with a model, in three zones. Through A, the first zone sends values, the
/// second one, with B, sends versions, and the third one, with C, is spared.
final class IndexZoneScript {
    private let base: IndexScript
    private var cities: [ItemKey: Int] = [:]

    private var run: ScriptedRun { base.run }

    init(_ base: IndexScript) { self.base = base }

    func play() {
        base.create(.index(IndexedTable.index()))
        run.run(milliseconds: 500)
        write(0..<120, shift: 0)
        countAskedMembers()
        for node in run.nodes { compare(at: node) }
        for (shift, stale) in [base.a, base.b, base.c].enumerated() { compare(besideStale: stale, shift: shift + 1) }
        for frozen in run.nodes.suffix(3) {
            frozen.process?.freeze()
            compare(at: base.a)
            frozen.thaw()
            // The member counts as slow until then.
            run.run(milliseconds: 2_500)
        }
        findEventualWrite()
    }

    /// Each outage hits the zone of values, that of versions and the spare one in turn.
    func playOutages() {
        base.create(.index(IndexedTable.index()))
        run.run(milliseconds: 500)
        write(0..<120, shift: 0)
        for node in run.nodes.suffix(3) {
            node.kill()
            compare(at: base.a)
            node.start()
            compare(at: base.a)
            run.run(milliseconds: 1_000)
            run.network.cut(from: node.index, to: base.a.index)
            compare(at: base.a)
            base.reconnect()
        }
        for node in run.nodes.suffix(3) { loseDisk(of: node) }
        removeLastMember()
    }

    private func loseDisk(of node: SimulatedNode) {
        run.replaceDisk(of: node)
        run.wait(until: "the disk is recovered") {
            compare(at: base.a)
            run.run(milliseconds: 300)
            return node.member.map { $0.record != nil && !$0.isRecovering } ?? false
        }
        run.run(milliseconds: 1_000)
        compare(at: node)
    }

    private func removeLastMember() {
        guard let last = run.nodes.last else { return }
        run.begin(.remove(last.id), at: base.b)
        run.wait(until: "the member has left") {
            compare(at: base.a)
            return last.member?.hasLeft == true
        }
        run.run(milliseconds: 500)
        write(0..<60, shift: 1)
        for node in base.members { compare(at: node) }
    }

    private static func key(_ number: Int) -> ItemKey { ItemKey(stored: Array("item-\(number)".utf8)) }

    private static func value(city: Int) -> [UInt8] { Array(IndexedTable.value("s", city: city).utf8) }

    private func write(_ numbers: Range<Int>, shift: Int, at node: SimulatedNode? = nil) {
        let replies = numbers.map { number in
            let city = (number + shift) % 10
            cities[Self.key(number)] = city
            return base.begin(node ?? base.a) {
                $0.put(Self.value(city: city), Self.key(number), in: $1, .strong, trace: .none, completion: $2)
            }
        }
        base.expect(replies.allSatisfy { base.wait(for: $0)?.isDone == true }, otherwise: "a put has failed")
        run.run(milliseconds: 50)
    }

    private func countAskedMembers() {
        var withValues: Set<Zone?> = []
        var withVersions: Set<Zone?> = []
        run.network.holds = { [run, base] message in
            for case .page(let request) in message.calls where message.from == base.a.index {
                let zone = run.nodes[message.to].zone
                if request.keysOnly { withVersions.insert(zone) } else { withValues.insert(zone) }
            }
            return false
        }
        compare(at: base.a)
        run.network.holds = nil
        base.expect(withValues == [base.a.zone], otherwise: "a query asks another zone for values")
        base.expect(withVersions == [base.b.zone], otherwise: "a query does not ask the next zone for versions alone")
    }

    /// The items move in the index while one member is cut off.
    private func compare(besideStale stale: SimulatedNode, shift: Int) {
        run.isolate(stale)
        write(0..<60, shift: shift, at: run.nodes[3])
        run.network.holds = \.isComparison
        base.reconnect()
        compare(at: base.a)
        run.network.holds = nil
    }

    /// Only the zone that a strong table would spare has acknowledged the write.
    private func findEventualWrite() {
        let holdsItem = { [base] (key: ItemKey) in base.c.member?.preferenceList(of: key).contains(base.c.id) == true }
        guard let key = (200..<300).map(Self.key).first(where: holdsItem) else { return }
        run.network.holds = { $0.isPut || $0.isComparison }
        let answer = base.ask(base.c) {
            $0.put(Self.value(city: 1), key, in: $1, .eventual, trace: .none, completion: $2)
        }
        base.expect(answer?.isDone == true, otherwise: "an eventual put has failed")
        cities[key] = 1
        compare(at: base.a, asksAllReplicas: true)
        run.network.holds = nil
        run.network.release()
    }

    private func compare(at node: SimulatedNode, asksAllReplicas: Bool = false) {
        let ascending = cities.filter { $0.value < 7 }.sorted { ($0.value, $0.key) < ($1.value, $1.key) }
        for (limit, isReverse) in [(25, false), (200, true)] {
            var range = PageRequest(of: IndexedTable.index(), in: base.table(at: node), 0..<7)
            range.limit = limit
            range.reverse = isReverse
            range.asksAllReplicas = asksAllReplicas
            let found = read(range, at: node)
            let wanted = isReverse ? ascending.reversed() : ascending
            base.expect(
                found.map { range.key(at: $0.key) } == wanted.map(\.key),
                otherwise: "the \(found.count) keys of a query are not the model's")
            base.expect(
                found.map(\.item.value) == wanted.map { Self.value(city: $0.value) },
                otherwise: "a query has an outdated value, or none")
        }
    }

    private func read(_ range: PageRequest, at node: SimulatedNode) -> [Page.Entry] {
        var range = range
        var entries: [Page.Entry] = []
        repeat {
            let answer = base.ask(node) { [range] coordinator, _, completion in
                coordinator.page(range, trace: .none, completion: completion)
            }
            guard case .page(let page)? = answer else {
                run.checker.fail("a query has failed: \(answer as Any)")
                break
            }
            entries += page.entries
            range.after = page.next?.bytes
        } while range.after != nil
        return entries
    }
}
