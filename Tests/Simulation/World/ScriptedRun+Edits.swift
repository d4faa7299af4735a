internal import Cluster

// Scripted runs of the simulation in which an item is changed conditionally while a member leaves the cluster.
extension ScriptedRun {
    /// Tests that while the members change, a conditional write needs the promise to refuse older writes from a quorum
    /// of both the old and the new replicas. [Otherwise: A, B and C hold an item, and D is replacing A. Only A and B
    /// promise, and the conditional write is stored on B. When A has left, C and D acknowledge an older plain write.
    /// Then a reader finds the conditional write on B, which was computed without the plain one and hides it.]
    func editWhileMemberLeaves() {
        waitForConditionalWrites()
        network.conditions.delayMicroseconds = usualDelay
        putEverywhere("a", item)
        // Node C leads the removal of member A, and needs an answer from A to complete it. The script cuts C off from
        // A, so that the removal stays unfinished for the time that this test needs.
        let c = nodes[0]
        let former = replicas
        let others = former.filter { $0 !== c }
        guard others.count == 2 else { return checker.fail("\(c.id) holds no replica of the item") }
        let (a, b) = (others[0], others[1])
        begin(.remove(a.id), at: c)
        var rest = nodes.filter { node in !former.contains { $0 === node } }
        wait(until: "a new replica copies the item") { rest.contains { item.stored(on: $0) != nil } }
        cut(c, from: a)
        guard let d = rest.first(where: { item.stored(on: $0) != nil }) else { return }
        rest.removeAll { $0 === d }
        run(milliseconds: 3_000)
        // The coordinator of the plain write first asks the replicas for their versions. The script then delays the
        // write itself, so that it is sent again after the members of the cluster have changed.
        let put = item.put("w", at: rest[0])
        run(milliseconds: 8)
        delayNextMessages(milliseconds: 4_000)
        let coordinator = rest[1]
        _ = item.append("x", at: coordinator)
        // After 12 ms, the coordinator of the conditional write has read the item, and is asking the replicas for a
        // promise to refuse older writes. The script then cuts it off from C and D, so that only A and B promise.
        run(milliseconds: 12)
        cut(coordinator, from: c, d)
        wait(until: "A and B have granted the fence") { !a.disk.fences.isEmpty && !b.disk.fences.isEmpty }
        // After 7 ms, the coordinator has sent the conditional write to replicas A and B. The script then cuts the
        // coordinator off from A, so that the write arrives at B only.
        run(milliseconds: 7)
        cut(coordinator, from: a)
        run(milliseconds: 30)
        coordinator.kill()
        coordinator.start()
        network.reconnectAll()
        wait(for: put)
        wait(for: item.get(at: c))
        wait(for: item.get(at: b))
    }
}
