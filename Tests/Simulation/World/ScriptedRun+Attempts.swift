internal import Cluster

// Scripted simulations in which most replicas refuse a conditional write because of a competing conditional write. The
// coordinator must find out whether the refused write took effect anyway, so that it is applied exactly once.
extension ScriptedRun {
    private func fence(on node: SimulatedNode) -> Version { node.disk.fences.values.max() ?? .zero }

    /// Makes `coordinator` begin a conditional write that appends `text` to the test item. Returns after its prepare
    /// phase has reached the replicas in `granting`: they have promised to refuse writes with lower versions, and their
    /// answers are in transit. The test can then delay or drop the messages that carry the new value.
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
    /// [Otherwise: only replica A stores the first attempt; B and C refuse it because a newer write is in progress.
    /// During the second attempt, another coordinator reads X from A and bases its own write on X, so X has taken
    /// effect. The second attempt is refused, and a third one applies X again.]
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
    /// [Otherwise: X reaches only one of three replicas, but takes effect, because the next write builds on it. After
    /// many more writes, the list of recent writes stored with the item no longer includes X. Then the other two
    /// replicas refuse X as too old, the coordinator retries X, and X takes effect twice.]
    func changeOftenAfterAttempt() {
        item.leavesReceipts = false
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
        guard case .written(let result, _)? = earlier.answer, result.value == Array("a+x".utf8) else {
            return checker.fail("a conditional write was displaced just before its end")
        }
    }
}
