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
        // The coordinator of this put first asks the replicas for their versions, and then sends them the value. The
        // test delays the messages with the value, so that the membership changes meanwhile and the put must be
        // retried.
        let put = item.put("w", at: rest[0])
        run(milliseconds: 8)
        delayNextMessages(milliseconds: 4_000)
        let coordinator = rest[1]
        _ = item.append("x", at: coordinator)
        // After 12 ms, the coordinator of the conditional write has read the item and is in the Paxos prepare phase.
        // The test then disconnects the coordinator from replicas C and D, so that only A and B give their promise.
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

// Test scripts in which a conditional write begins before a member leaves. Replicas A and B promise to refuse older
// writes, and C learns nothing. A leaves, and D takes its place. An older put is still on its way to all of them.
extension ScriptedRun {
    /// Where and when a delayed conditional write arrives in a test script in which a member leaves.
    enum Arrival {
        case afterChange, atLeavingMember, copiedLate
    }

    private struct Cast {
        let (a, b, c, d): (SimulatedNode, SimulatedNode, SimulatedNode, SimulatedNode)
        let (writer, editor): (SimulatedNode, SimulatedNode)
        let put: ScriptedRequests.Request<Coordinator.WriteAnswer>
    }

    /// Begins a strong put at `writer`, and returns when the network holds back its messages to the replicas.
    func holdPut(at writer: SimulatedNode) -> ScriptedRequests.Request<Coordinator.WriteAnswer> {
        let earlier = network.holds
        network.holds = { $0.isPut && $0.from == writer.index || earlier?($0) == true }
        let put = item.put("w", at: writer)
        wait(until: "the put is sent") { network.held.contains { $0.message.isPut } }
        run(milliseconds: 5)
        return put
    }

    private func beginPutAndEdit() -> Cast {
        waitForConditionalWrites()
        putEverywhere("a", item)
        let holders = replicas.sorted { $0.index < $1.index }
        let rest = nodes.filter { node in !holders.contains { $0 === node } }
        let (d, writer, editor) = (rest[2], rest[0], rest[1])
        let put = holdPut(at: writer)
        holdConditionalWrite(at: editor, missing: holders[0])
        return Cast(a: holders[2], b: holders[1], c: holders[0], d: d, writer: writer, editor: editor, put: put)
    }

    private func beginRemoval(_ cast: Cast, holding isHeld: @escaping (SimulatedNetwork.Message) -> Bool) {
        cast.editor.start()
        network.holds = { $0.isPut && $0.from == cast.writer.index || isHeld($0) }
        begin(.remove(cast.a.id), at: cast.c)
        wait(until: "the put is sent again") { cast.writer.member?.record?.next != nil }
        run(milliseconds: 1_000)
    }

    private func endRemoval(_ cast: Cast) {
        network.holds = { $0.isPut && $0.from == cast.writer.index }
        network.release { !$0.isPut }
        wait(until: "the member has left") { nodes.allSatisfy { $0 === cast.a || isStable($0, epoch: 3) } }
        if !replicas.contains(where: { $0 === cast.d }) { checker.fail("the replicas are \(replicas.map(\.id))") }
        network.holds = nil
        network.release { $0.from == cast.writer.index }
        wait(for: cast.put)
        network.release()
        run(milliseconds: 30)
        for node in [cast.d, cast.b] { wait(for: item.get(at: node)) }
    }

    /// Tests that the unfinished conditional writes of an item are decided before the item moves to other replicas.
    /// [Otherwise: the new replicas acknowledge an older put. A reader then finds the conditional write on an old
    /// replica; it was computed without the put, and overwrites it.]
    ///
    /// A second rule covers two of the arrivals. A conditional write that arrives after the change is not executed,
    /// because it was sent under the former list of members. One that is on the leaving member is copied to all new
    /// replicas, whose answers to the older put then do not count as acknowledgements.
    func removeMemberDuringEdit(_ arrival: Arrival) {
        let cast = beginPutAndEdit()
        if arrival != .afterChange { releasePuts(of: cast.editor, to: cast.a) }
        let edit = item.stored(on: cast.a)
        if arrival == .copiedLate { cast.a.kill() }
        beginRemoval(cast, holding: \.asksToEndChange)
        if arrival == .copiedLate, let edit {
            run(milliseconds: 1_500)
            let copy = ReplicaWrite(table: item.subject.table.id, key: item.subject.key, item: edit, isRepair: true)
            cast.b.store?.submit(copy) { _ in }
        }
        endRemoval(cast)
    }

    /// Tests that a write forgets its acknowledgements when the members change. [Otherwise: two future replicas store a
    /// put, and then copy a newer conditional write that was computed without it. When they become a quorum, the put is
    /// answered with success, and no read ever returns it.]
    func acknowledgeDuringChange() {
        let cast = beginPutAndEdit()
        releasePuts(of: cast.editor, to: cast.a, cast.b)
        beginRemoval(cast, holding: \.asksToSettle)
        releasePuts(of: cast.writer, to: cast.c, cast.d)
        endRemoval(cast)
    }
}
