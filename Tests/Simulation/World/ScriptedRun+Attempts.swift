internal import Cluster

// Scripted runs of the simulation in which a conditional write is sent to the replicas, most of them refuse it because
// of another one, and its coordinator has to find out whether it took effect. It must take effect exactly once.
extension ScriptedRun {
    private func fence(on node: SimulatedNode) -> Version { node.disk.fences.values.max() ?? .zero }

    /// Makes `coordinator` begin a conditional write that appends a text to the item. Returns when all replicas in
    /// `granting` have promised to refuse older writes and their answers are on the way, so that the script can then
    /// delay or lose the write itself.
    private func beginAppend(
        _ text: String, at coordinator: SimulatedNode, granting: [SimulatedNode]
    ) -> ScriptedRequests.Request<Coordinator.ChangeAnswer> {
        let before = granting.map(fence)
        let request = item.append(text, at: coordinator)
        wait(until: "the replicas have granted the fence of \(text)") {
            zip(granting, before).allSatisfy { fence(on: $0) > $1 }
        }
        run(milliseconds: 1)
        return request
    }

    /// Tests that a coordinator which retries a conditional write X checks whether any earlier attempt took effect.
    /// [Otherwise: the first attempt is stored on A only, because B and C expect a newer write. During the second
    /// attempt, another coordinator finds X on A and computes its own write from it, so X has taken effect. The second
    /// attempt is refused, and with a third one X takes effect twice.]
    func takeAttemptFromOneReplica() {
        guard let (first, second) = others else { return }
        waitForConditionalWrites()
        network.conditions.delayMicroseconds = usualDelay
        putEverywhere("a", item)
        let (a, b, c) = (replicas[0], replicas[1], replicas[2])
        let change = beginAppend("x", at: first, granting: [a, b, c])
        delayNextMessages(milliseconds: 400)
        cut(second, from: a)
        _ = beginAppend("y", at: second, granting: [b, c])
        second.kill()
        wait(until: "A holds the first attempt") { item.stored(on: a)?.value == Array("a+x".utf8) }
        cut(first, from: a)
        let before = fence(on: b)
        wait(until: "B and C have granted the fence of the second attempt") {
            fence(on: b) > before && fence(on: c) > before
        }
        run(milliseconds: 1)
        network.reconnectAll()
        delayNextMessages(milliseconds: 400)
        wait(for: item.append("z", at: a))
        wait(for: change)
        wait(for: item.get(at: b))
    }

    /// Tests that a coordinator does not retry a conditional write X if it cannot tell whether X took effect.
    /// [Otherwise: X reaches A only, and takes effect, because another write is computed from it. So many others follow
    /// that X drops out of the item's list of its latest changes. Then B and C refuse X as too old, its coordinator
    /// retries it, and it takes effect twice.]
    func changeOftenAfterAttempt() {
        guard let (second, third) = others else { return }
        waitForConditionalWrites()
        network.conditions.delayMicroseconds = usualDelay
        putEverywhere("a", item)
        let (a, b, c) = (replicas[0], replicas[1], replicas[2])
        let change = beginAppend("x", at: a, granting: [b, c])
        delayNextMessages(milliseconds: 3_000)
        cut(second, from: c)
        wait(for: item.append("y", at: second))
        network.reconnectAll()
        for number in 0...Lineage.maximumSteps { wait(for: item.append("\(number)", at: third)) }
        wait(for: change)
        wait(for: item.get(at: b))
    }

    /// Tests that replicas let a conditional write finish although the next one of the same item has begun.
    func editInQuickSuccession() {
        guard let (first, second) = others else { return }
        waitForConditionalWrites()
        putEverywhere("a", item)
        network.holds = { $0.isPut && $0.from == first.index }
        let earlier = item.append("x", at: first)
        wait(until: "the first write is sent") { !network.held.isEmpty }
        let later = item.append("y", at: second)
        run(milliseconds: 5)
        network.holds = nil
        network.release()
        wait(for: earlier)
        wait(for: later)
        guard case .written(let result)? = earlier.answer, result.value == Array("a+x".utf8) else {
            return checker.fail("a conditional write was displaced just before its end")
        }
    }
}
