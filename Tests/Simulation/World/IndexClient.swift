internal import Cluster
internal import Items

/// Writes, reads, scans and queries the indexed table, and drops and defines its indexes meanwhile. Among four keys,
/// one keeps its position, one moves, one expires, and one does all that and is deleted, too.
final class IndexClient {
    private static let keys = 8
    private static let cities = 3

    private let world: World
    private let nodes: [SimulatedNode]
    let checker: IndexChecker
    private var random: SeededRandom
    private var requests = 0
    private var isRunning = true

    init(_ world: World, _ nodes: [SimulatedNode], _ scenario: Scenario, _ checker: InvariantChecker) {
        (self.world, self.nodes, self.checker) = (world, nodes, IndexChecker(world, checker, scenario))
        random = world.random.split()
    }

    func start() {
        world.after(random.within(1_000...80_000)) { [self] in
            guard isRunning else { return }
            let node = random.pick(nodes)
            if let process = node.process, let member = node.member, process.state == .running {
                process.enqueue { [self] in if let items = process.items, member.record != nil { send(member, items) } }
            }
            start()
        }
    }

    func stop() { isRunning = false }

    private func send(_ member: ClusterNode, _ items: ItemService) {
        guard let table = member.catalog.live(IndexedTable.name) else {
            return items.createTable(IndexedTable.name, trace: .none) { _ in }
        }
        requests += 1
        let read = IndexChecker.Read(called: world.now, knewTime: member.clusterTime.isAgreed)
        switch random.below(100) {
        case ..<25: write(random.below(Self.keys), table, items)
        case ..<45: get(subject(random.below(Self.keys), table), read, items)
        case ..<55: list(PageRequest(table: table), read, member)
        case ..<65:
            var request = PageRequest(table: table)
            (request.prefix, request.neighbour) = (IndexedTable.group.bytes, IndexedTable.group)
            list(request, read, member)
        case ..<95 where !table.options.indexes.isEmpty: query(table, read, member)
        default:
            let name = random.pick(["a", "b"])
            items.configure(
                table, [random.chance(60) ? .index(IndexedTable.index(name)) : .noIndex(name)], trace: .none
            ) { _ in }
        }
    }

    private func subject(_ number: Int, _ table: TableState) -> InvariantChecker.Subject {
        InvariantChecker.Subject(table: table, key: IndexedTable.key(number))
    }

    private func write(_ number: Int, _ table: TableState, _ items: ItemService) {
        let city = number % 2 == 1 ? random.below(Self.cities) : number % Self.cities
        let value = number % 4 == 3 && random.chance(20) ? nil : IndexedTable.value("\(requests)", city: city)
        let ttl = number % 4 >= 2 && value != nil && random.chance(80) ? UInt32(random.pick([1, 1, 3])) : nil
        let write = IndexChecker.Write(value, city: city, ttlSeconds: ttl, called: world.now)
        let (key, bytes, lifetime) = (IndexedTable.key(number), value.map { Array($0.utf8) }, ttl.map(Lifetime.seconds))
        checker.add(write, of: subject(number, table))
        let ended = { [world] (result: Result<Version, ItemError>) in
            world.note("indexed write of k\(number), \(value ?? "delete"), ttl \(ttl ?? 0): \(result)")
            switch result {
            case .success: write.acknowledged = world.now
            case .failure(.unavailable(let unavailable, _, _)): write.isRefused = unavailable.outcome == .notApplied
            case .failure(.noTable): break
            case .failure: write.isRefused = true
            }
        }
        guard random.chance(40) else {
            return items.write(
                bytes, key, in: table, .strong, lifetime: lifetime ?? .standard, trace: .none, completion: ended)
        }
        items.edit(bytes.map { .put($0) } ?? .delete, if: .init(), key, in: table, lifetime: lifetime, trace: .none) {
            ended($0.map(\.version))
        }
    }

    private func get(_ subject: InvariantChecker.Subject, _ read: IndexChecker.Read, _ items: ItemService) {
        items.get(subject.key, in: subject.table, .strong, trace: .none) { [checker] in
            if case .success(let item) = $0 { checker.judge(read, of: subject, found: [item.text]) }
            if case .failure(.noItem) = $0 { checker.judge(read, of: subject, found: []) }
        }
    }

    private func query(_ table: TableState, _ read: IndexChecker.Read, _ member: ClusterNode) {
        var read = read
        let first = random.below(Self.cities)
        let cities = first..<random.within(first + 1...Self.cities)
        read.cities = cities
        list(PageRequest(of: random.pick(table.options.indexes), in: table, cities), read, member)
    }

    private func list(_ request: PageRequest, _ read: IndexChecker.Read, _ member: ClusterNode) {
        var request = request
        (request.limit, request.reverse) = (random.within(1...Self.keys), random.chance(30))
        readPages(request, after: [], read, member)
    }

    private func readPages(
        _ request: PageRequest, after earlier: [Page.Entry], _ read: IndexChecker.Read, _ member: ClusterNode
    ) {
        member.coordinator.page(request, .strong, trace: .none) { [self] answer in
            guard case .page(let page) = answer else { return }
            var following = request
            following.after = page.next?.bytes
            let entries = earlier + page.entries
            guard page.next == nil else { return readPages(following, after: entries, read, member) }
            world.note("indexed \(read) found \(entries.map(\.item.text))")
            for subject in (0..<Self.keys).map({ subject($0, request.table) })
            where subject.key.bytes.starts(with: request.prefix) {
                let found = entries.filter { request.key(at: $0.key) == subject.key }
                checker.judge(read, of: subject, found: found.map(\.item.text))
            }
        }
    }
}

extension PageRequest {
    init(of index: IndexDefinition, in table: TableState, _ numbers: Range<Int>) {
        self.init(table: table)
        let bounds = [(ItemFilter.Comparison.ge, numbers.lowerBound), (.lt, numbers.upperBound)]
        let range = try? IndexRange(
            of: index, equals: [], bounds.map { ($0, JSONScalar(Array("\($1)".utf8)[...]) ?? .null) })
        (self.index, start, end) = (index.id, range?.start, range?.end)
    }
}

extension StoredItem {
    var text: String { String(decoding: value, as: UTF8.self) }
}
