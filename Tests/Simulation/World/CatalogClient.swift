internal import Cluster

/// A simulated client that creates and drops tables at random, so that the table catalog gets many names. It sends each
/// request to any node and does not wait for answers. With `tables` set to 0 it draws no random numbers, so that it
/// does not affect the other random choices of the run.
final class CatalogClient {
    private let world: World
    private let nodes: [SimulatedNode]
    private let names: [TableName]
    private var isRunning = false

    init(_ world: World, _ nodes: [SimulatedNode], tables: Int) {
        self.world = world
        self.nodes = nodes
        names = (0..<tables).compactMap { try? TableName(validating: Array("changing-\($0)".utf8)) }
    }

    func start() {
        isRunning = true
        if !names.isEmpty { change() }
    }

    func stop() { isRunning = false }

    private func change() {
        guard isRunning else { return }
        let (node, name, drops) = (world.random.pick(nodes), world.random.pick(names), world.random.chance(40))
        if let process = node.process, let member = node.member {
            process.enqueue {
                guard member.record != nil else { return }
                if drops {
                    member.deleteTable(name, trace: .none) { _ in }
                } else {
                    member.createTable(name, trace: .none) { _ in }
                }
            }
        }
        world.after(world.random.within(5...100) * 1000) { [self] in change() }
    }
}
