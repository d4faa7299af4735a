internal import Cluster

/// Clients that each send all requests to one node and use eventual consistency only, while the network is fast and
/// there are no faults. Each client writes and deletes items of its own, and must read what it wrote last.
final class OwnWritesCheck {
    /// The number of keys of each client. It is large enough that every node is a replica of some keys and not of
    /// others.
    private static let keysPerClient = 6
    private static let timeLimitMicroseconds: UInt64 = 30_000_000

    private let world: World
    private let nodes: [SimulatedNode]
    private let checker: InvariantChecker
    private var clientsRunning = 0

    init(_ world: World, _ nodes: [SimulatedNode], _ checker: InvariantChecker) {
        self.world = world
        self.nodes = nodes
        self.checker = checker
    }

    func run() {
        guard let table = nodes[0].member?.catalog.plainTables.first else { return }
        for node in nodes {
            guard let process = node.process, let member = node.member else {
                return checker.fail("\(node.id) is not running after all faults ended")
            }
            clientsRunning += 1
            let client = Client(node.id, process, member, table, keys: Self.keysPerClient, checker)
            client.start { [self] in clientsRunning -= 1 }
        }
        let end = world.now + Self.timeLimitMicroseconds
        while clientsRunning > 0, checker.failure == nil, world.now < end { world.run(until: world.now + 10_000) }
        if clientsRunning > 0 { checker.fail("eventual operations take too long after all faults ended") }
    }
}

private final class Client {
    private enum Step {
        case put(String)
        case delete
        /// A read of the item, which must return the given value; with nil, the item must not exist.
        case read(String?)
    }

    private let id: NodeID
    private let process: SimulatedProcess
    private let member: ClusterNode
    private let table: TableState
    private let checker: InvariantChecker
    private var steps: [(key: ItemKey, step: Step)]
    private var completion: () -> Void = {}

    init(
        _ id: NodeID, _ process: SimulatedProcess, _ member: ClusterNode, _ table: TableState, keys: Int,
        _ checker: InvariantChecker
    ) {
        self.id = id
        self.process = process
        self.member = member
        self.table = table
        self.checker = checker
        steps = (0..<keys).flatMap { number in
            let key = ItemKey(stored: Array("own.\(id).\(number)".utf8))
            let steps: [Step] = [
                .put("a"), .read("a"), .put("b"), .read("b"), .delete, .read(nil), .put("c"), .read("c"),
            ]
            return steps.map { (key, $0) }
        }.reversed()
    }

    func start(completion: @escaping () -> Void) {
        self.completion = completion
        next()
    }

    private func next() {
        guard let (key, step) = steps.popLast() else { return completion() }
        process.enqueue { [self] in
            switch step {
            case .put(let value):
                member.put(Array(value.utf8), table: table, key: key, consistency: .eventual, trace: .none) { [self] in
                    wrote($0, key)
                }
            case .delete:
                member.delete(table: table, key: key, consistency: .eventual, trace: .none) { [self] in wrote($0, key) }
            case .read(let expected):
                let answer = member.get(table: table, key: key, consistency: .eventual, trace: .none) { [self] in
                    read($0, key, expected)
                }
                if let answer { read(answer, key, expected) }
            }
        }
    }

    private func wrote(_ answer: Coordinator.WriteAnswer, _ key: ItemKey) {
        guard case .done = answer else { return fail("writes", key, "done", answer.transcriptText) }
        next()
    }

    private func read(_ answer: Coordinator.ReadAnswer, _ key: ItemKey, _ expected: String?) {
        let value: String?
        switch answer {
        case .found(let item): value = String(decoding: item.value, as: UTF8.self)
        case .noItem: value = nil
        case .noTable, .unavailable: return fail("reads", key, expected ?? "no item", answer.transcriptText)
        }
        guard value == expected else { return fail("reads", key, expected ?? "no item", value ?? "no item") }
        next()
    }

    private func fail(_ action: String, _ key: ItemKey, _ expected: String, _ found: String) {
        let name = String(decoding: key.bytes, as: UTF8.self)
        checker.fail("a client of \(id) \(action) its own item \(name) and gets \(found) instead of \(expected)")
    }
}
