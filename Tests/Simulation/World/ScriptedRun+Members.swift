internal import Cluster

// Scripted runs of the simulation in which the members of the cluster change.
extension ScriptedRun {
    /// Asks a node for a change of the members, again and again until the change has begun.
    func begin(_ change: MemberChange, at node: SimulatedNode) {
        var isBegun = false
        var nextAt = world.now
        wait(until: "the change \(change) begins") {
            if !isBegun, world.now >= nextAt {
                nextAt = .max
                request(change, at: node) { [self] refusal in
                    isBegun = refusal == nil
                    nextAt = world.now + 50_000
                }
            }
            return isBegun
        }
    }

    func request(
        _ change: MemberChange, at node: SimulatedNode, completion: @escaping (ChangeRefusal?) -> Void
    ) {
        guard let process = node.process, let member = node.member else {
            return checker.fail("\(node.id) is to change the members and is not running")
        }
        process.enqueue { [self] in
            guard member.record != nil else { return }
            member.request(change) { refusal in
                self.world.note("\(node.id) answers the operator: \(refusal?.reason ?? "begun")")
                completion(refusal)
            }
        }
    }

    /// Whether a change of the members is complete, as far as the node knows: its list of members has at least the
    /// version number `epoch`, and no change is under way.
    func isStable(_ node: SimulatedNode, epoch: UInt32) -> Bool {
        node.member?.record.map { $0.next == nil && $0.epoch >= epoch } ?? false
    }

    func others(than node: SimulatedNode) -> [SimulatedNode] { nodes.filter { $0 !== node } }

    func isolate(_ node: SimulatedNode) {
        for other in others(than: node) { cut(node, from: other) }
    }

    /// Tests that a new replica of a partition copies it from all former replicas. [An eventual write is acknowledged
    /// by one replica, whose member then leaves the cluster. If the members that take over the partition copied it from
    /// a single other replica, the write would be lost.]
    func removeMemberWithNewestItem() {
        // A member that takes over a partition must copy it from more than one replica, and it starts with the
        // lowest-numbered node. The test writes the new value only to the highest-numbered replica, and removes that
        // node from the cluster. So the value is lost if the copying wrongly stops after the first replica.
        guard let leaving = replicas.max(by: { $0.index < $1.index }) else { return }
        let staying = others(than: leaving)
        putEverywhere("old", item)
        isolate(leaving)
        wait(for: item.put("new", at: leaving, .eventual))
        network.reconnectAll()
        begin(.remove(leaving.id), at: staying[0])
        wait(until: "the member has left") { staying.allSatisfy { isStable($0, epoch: 3) } }
    }

    /// Tests that a node needs a quorum of both the former and the new replicas until it learns that a change of the
    /// members has ended. [Otherwise: a member has left, and two of the new replicas acknowledge a write. The one that
    /// left and another former replica do not know that the change has ended, and answer a read with the old item.]
    func readAtOutdatedMember() {
        let former = replicas
        guard let proposer = nodes.first, let new = nodes.first(where: { node in !former.contains { $0 === node } })
        else { return }
        let candidates = former.filter { $0 !== proposer }
        let (leaving, outdated) = (candidates[0], candidates[1])
        let current = nodes.filter { $0 !== leaving && $0 !== outdated }
        putEverywhere("old", item)
        begin(.remove(leaving.id), at: proposer)
        wait(until: "the change ends on the member that proposes") { isStable(proposer, epoch: 3) }
        for node in current { cut(node, from: leaving, outdated) }
        wait(until: "the new replica knows the change") { isStable(new, epoch: 3) }
        wait(for: item.put("new", at: proposer))
        wait(for: item.get(at: leaving))
        network.reconnectAll()
        run(milliseconds: 5_000)
        let refusals = checker.recordRefusals
        run(milliseconds: 5_000)
        if checker.recordRefusals > refusals { checker.fail("a node that has left keeps calling the members") }
    }

    /// Tests that a new replica with an empty disk counts in no quorum of a change that has ended. [Otherwise: the
    /// change ends on the proposer and the new replica, which acknowledge a write. The new replica loses its disk, and
    /// learns the earlier record from the other two members. These three answer a read with the old item.]
    func loseDiskAfterChange(_ change: MemberChange, of new: SimulatedNode) {
        let proposer = nodes[0]
        let outdated = nodes.filter { $0 !== proposer && $0 !== new }
        putEverywhere("old", item)
        begin(change, at: proposer)
        wait(until: "the change ends on the member that proposes") { isStable(proposer, epoch: 3) }
        for node in outdated { cut(node, from: proposer, new) }
        wait(until: "the new replica knows the change") { isStable(new, epoch: 3) }
        wait(for: item.put("new", at: proposer))
        network.reconnectAll()
        isolate(proposer)
        replaceDisk(of: new)
        run(milliseconds: 7_000)
        for node in outdated { wait(for: item.get(at: node)) }
        network.reconnectAll()
    }

    /// Tests that one of only two members cannot remove the other as failed. [Otherwise: the network between them is
    /// cut, each removes the other, and there are two clusters.]
    func removeEachOther() {
        let (a, b) = (nodes[0], nodes[1])
        cut(a, from: b)
        wait(until: "each member takes the other for dead") {
            [a, b].allSatisfy { $0.member?.members.contains { $0.state == .dead } ?? false }
        }
        for (node, other) in [(a, b), (b, a)] { request(.remove(other.id), at: node) { _ in } }
        run(milliseconds: 3_000)
        network.reconnectAll()
    }

    /// Tests that members keep to a new member list that they have accepted, even if its proposer fails and they
    /// restart. [Otherwise: all have accepted the list, but only the proposer has put it in force when it fails. The
    /// others agree on another list that removes the proposer, and two different lists have the same version number.]
    func loseProposerAfterDecision() {
        let (proposer, other) = (nodes[0], nodes[1])
        begin(.remove(nodes[2].id), at: proposer)
        wait(until: "the next record is in force on the member that proposed it") {
            proposer.member?.record?.next != nil
        }
        isolate(proposer)
        for node in nodes { node.kill() }
        for node in others(than: proposer) { node.start() }
        begin(.remove(proposer.id), at: other)
        wait(until: "the failed member is removed") {
            isStable(other, epoch: 3) && other.member?.record?.nodeIDs.contains(proposer.id) == false
        }
        network.reconnectAll()
    }

    /// Tests that the record does not list the new disk of a failed member. [Otherwise: the member's removal is
    /// cancelled, and it restarts during its recovery. It takes its empty disk for complete, and answers reads.]
    func cancelRemovalOfEmptyDisk() {
        let (a, c) = (nodes[0], nodes[2])
        putEverywhere("a", item)
        c.kill()
        // Neither B's copying nor C's recovery proceeds while the network holds these calls back.
        network.holds = { $0.asksToSettle && $0.from != a.index }
        begin(.remove(c.id), at: a)
        wait(until: "the removal is in force") { a.member?.record?.next != nil }
        c.loseDisk()
        c.start()
        wait(until: "the new disk is known") { a.member?.members.contains(where: \.isRecovering) == true }
        begin(.cancel, at: a)
        wait(until: "the removal is cancelled") { isStable(c, epoch: 3) }
        c.kill()
        c.start()
        if c.member?.isRecovering == false { checker.fail("a node with an empty disk has skipped its recovery") }
        network.holds = nil
        network.release()
    }

    /// Tests that a fence which cannot be settled without a failed member does not hold up that member's removal.
    /// [Otherwise: with R = 3, B has granted a fence when A fails. B refuses to copy an older write from C, for ever.]
    func removeMemberThatFenceNeeds() {
        let (a, b, c) = (nodes[0], nodes[1], nodes[2])
        waitForConditionalWrites()
        putEverywhere("a", item)
        isolate(c)
        wait(for: item.put("w", at: c, .eventual))
        guard let newest = item.stored(on: c)?.version.clock else { return }
        a.kill()
        let fence = Version(clock: HybridTimestamp(rawValue: newest.rawValue + 1), writeID: 1)
        b.store?.submit(fence: fence, at: RowPlace(table: item.subject.table.id, key: item.subject.key)) { _ in }
        run(milliseconds: 100)
        network.reconnectAll()
        begin(.remove(a.id), at: b)
        wait(until: "the failed member is removed") { [b, c].allSatisfy { isStable($0, epoch: 3) } }
        wait(for: item.get(at: b))
    }

    /// Tests that a strong read reports an item as absent only after a majority of the replicas has answered.
    /// [Otherwise: with R = 1 and W = 3, a member is cut off from the others, which remove it and then store a new
    /// item. A client asks the removed member, which answers from its own replica that there is no such item.]
    func askRemovedMember() {
        wait(for: item.get(at: removeRunningReplicaAndWrite()))
        network.reconnectAll()
    }

    /// Tests that the first round of a strong write asks a majority of the replicas. [Otherwise: with R = 1 and W = 3,
    /// a member that was removed without noticing asks only itself, and answers that there is nothing to delete.]
    func writeAtRemovedMember() {
        let removed = removeRunningReplicaAndWrite()
        wait(for: item.delete(at: removed))
        let put = item.put("late", at: removed)
        network.reconnectAll()
        wait(for: put)
        wait(for: item.get(at: others(than: removed)[0]))
    }

    /// Cuts a replica off, removes it as failed, and stores the item on the others. Returns the removed node.
    private func removeRunningReplicaAndWrite() -> SimulatedNode {
        let removed = replicas[0]
        let staying = others(than: removed)
        isolate(removed)
        begin(.remove(removed.id), at: staying[0])
        wait(until: "the member is removed") { staying.allSatisfy { isStable($0, epoch: 3) } }
        wait(for: item.put("new", at: staying[0]))
        return removed
    }
}
