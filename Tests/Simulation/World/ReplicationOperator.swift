internal import Cluster

/// A simulated operator who changes N, R and W again and again while clients use the cluster, and who pauses, resumes
/// and cancels whatever change is under way, also one of the `MemberOperator`. In a run without such changes, this
/// operator draws no random numbers.
final class ReplicationOperator {
    private let world: World
    private let nodes: [SimulatedNode]
    private let choices: [Quorums]
    private var isInterfering = true

    init(_ world: World, _ nodes: [SimulatedNode], _ scenario: Scenario) {
        self.world = world
        self.nodes = nodes
        choices = scenario.laterQuorums
    }

    func start() {
        if !choices.isEmpty { act() }
    }

    /// From now on, the operator only resumes the copying. Called when the injected faults have ended.
    func stopInterfering() { isInterfering = false }

    private func act() {
        let node = world.random.pick(nodes)
        if let process = node.process, let member = node.member {
            process.enqueue { [self] in
                if member.record != nil { command(member, of: node.id) }
            }
        }
        world.after(world.random.within(10...200) * 1000) { [self] in act() }
    }

    private func command(_ member: ClusterNode, of id: NodeID) {
        let status = member.changeStatus
        if status?.pace.isPaused == true {
            if !isInterfering || world.random.chance(40) { setPaused(false, at: member, of: id) }
            return
        }
        guard isInterfering else { return }
        if status == nil {
            if world.random.chance(50) { request(.setQuorums(world.random.pick(choices)), at: member, of: id) }
        } else if world.random.chance(6) {
            setPaused(true, at: member, of: id)
        } else if world.random.chance(2) {
            request(.cancel, at: member, of: id)
        }
    }

    private func setPaused(_ isPaused: Bool, at member: ClusterNode, of id: NodeID) {
        world.note("the replication operator asks \(id) to \(isPaused ? "pause" : "resume") the copying")
        _ = member.paceChange(isPaused: isPaused) { _ in }
    }

    private func request(_ change: MemberChange, at member: ClusterNode, of id: NodeID) {
        world.note("the replication operator asks \(id) to \(change)")
        member.request(change) { [self] refusal in
            world.note("\(id) answers the replication operator: \(refusal?.reason ?? "begun")")
        }
    }
}
