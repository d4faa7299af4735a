internal import Cluster

// Scripted runs of the simulation that disturb a conditional write between its two steps. First, replicas A and B grant
// a fence: they promise to refuse older writes of the item. Then the write itself is sent, and arrives late. Replica C,
// which the coordinator could not reach, holds an older plain write that the conditional one did not see.
extension ScriptedRun {
    var usualDelay: ClosedRange<Int> { 5_000...5_001 }

    private struct LateWrite {
        let a: SimulatedNode
        let b: SimulatedNode
        let c: SimulatedNode
        let change: ScriptedRequests.Request<Coordinator.ChangeAnswer>
    }

    /// A fault of replica A after it has promised the coordinator of a conditional write to refuse older writes.
    enum Accident {
        case none, restarts, losesDisk
    }

    /// Returns the three replicas of the item, which the scripts call A, B and C. B has a lower node number than C, so
    /// A asks B first when it recovers a lost disk: recovery asks the other replicas in the order of their numbers.
    var roles: (SimulatedNode, SimulatedNode, SimulatedNode)? {
        let sorted = replicas.sorted { $0.index < $1.index }
        guard sorted.count == 3 else { return nil }
        return (sorted[2], sorted[0], sorted[1])
    }

    /// The two nodes of the simulation that hold no replica of the item. A script uses them as coordinators, because
    /// they reach every replica by messages only, which it can delay or lose.
    var others: (SimulatedNode, SimulatedNode)? {
        let others = nodes.filter { node in !replicas.contains { $0 === node } }
        guard others.count == 2 else {
            checker.fail("\(others.count) nodes do not hold the item, instead of 2")
            return nil
        }
        return (others[0], others[1])
    }

    /// Delays all messages that the simulated nodes send in the next 7 ms. A script calls this just before a
    /// coordinator sends a conditional write to the replicas, so that the write arrives late.
    func delayNextMessages(milliseconds: Int) {
        network.conditions.delayMicroseconds = milliseconds * 1_000...milliseconds * 1_000 + 1
        run(milliseconds: 7)
        network.conditions.delayMicroseconds = usualDelay
    }

    /// Begins a conditional write of an item with the value "a". The messages that carry the write to the replicas take
    /// `delayMilliseconds`. Before they arrive, replica A restarts or loses its disk, if `accident` says so. Returns
    /// nil if the simulated run has failed.
    private func beginLateWrite(
        delayMilliseconds: Int, _ accident: Accident, _ plain: (SimulatedNode) -> Void
    ) -> LateWrite? {
        guard let (a, b, c) = roles, let (coordinator, _) = others else { return nil }
        waitForConditionalWrites()
        network.conditions.delayMicroseconds = usualDelay
        putEverywhere("a", item)
        plain(c)
        cut(coordinator, from: c)
        let change = item.append("x", at: coordinator)
        wait(until: "A and B have granted the fence") { !a.disk.fences.isEmpty && !b.disk.fences.isEmpty }
        // A and B have promised to refuse older writes, and their answers are on their way to the coordinator. The
        // script now slows the network down, so that the write which the coordinator sends next arrives late.
        run(milliseconds: 1)
        network.reconnectAll()
        delayNextMessages(milliseconds: delayMilliseconds)
        if accident != .none {
            a.kill()
            if accident == .losesDisk { a.loseDisk() }
            a.start()
        }
        return LateWrite(a: a, b: b, c: c, change: change)
    }

    /// Tests that a fence, a replica's promise to refuse writes older than a conditional write, survives a restart, and
    /// that a replica which has lost it with its disk does not count for a write quorum. [Otherwise: A and B grant the
    /// fence, and A loses it. A and C acknowledge an older plain write. Then the conditional write, computed without
    /// the plain one, reaches B and C and hides it.]
    func writeBesideLateWrite(_ accident: Accident) {
        var put: ScriptedRequests.Request<Coordinator.WriteAnswer>?
        let late = beginLateWrite(delayMilliseconds: 3_500, accident) { c in
            put = item.put("w", at: c)
            // C coordinates the plain write and has asked the other replicas for their versions. The script now slows
            // the network down, so that the write which C sends after their answers arrives late.
            run(milliseconds: 8)
            network.conditions.delayMicroseconds = 2_500_000...2_500_001
            run(milliseconds: 8)
            network.conditions.delayMicroseconds = usualDelay
        }
        guard let late, let put else { return }
        wait(for: put)
        wait(for: late.change)
        wait(for: item.get(at: late.b))
    }

    /// Tests that before a replica recovers a lost disk, its peers decide their unfinished conditional writes, by
    /// writing these items again with new versions. [Otherwise: A and B promise to refuse writes older than a
    /// conditional write, and A loses the promise with its disk. A recovers an older write that only C held, and both
    /// return it to a reader. Then the conditional write, computed without it, arrives at B and C and hides it.]
    func recoverWithoutFence() {
        guard let late = beginLateWrite(delayMilliseconds: 6_000, .losesDisk, putOnlyAtOneReplica) else { return }
        wait(until: "the lost disk is recovered") {
            late.a.member.map { !$0.isRecovering && $0.record != nil } ?? false
        }
        // The script waits for the next heartbeat, from which the other nodes learn that A has recovered and votes
        // again.
        run(milliseconds: 400)
        cut(late.b, from: late.a, late.c)
        wait(for: item.get(at: late.c))
        network.reconnectAll()
        run(milliseconds: 6_000)
        wait(for: item.get(at: late.b))
    }

    func putOnlyAtOneReplica(_ c: SimulatedNode) {
        for other in replicas where other !== c { cut(c, from: other) }
        _ = item.put("w", at: c, .eventual)
        run(milliseconds: 20)
        network.reconnectAll()
    }

    /// Tests that a replica which has promised to refuse writes older than a conditional write also refuses them in a
    /// read repair. [Otherwise: A and B have promised that. A strong read finds an older write on C, copies it to A,
    /// and returns it. Then the conditional write, computed without it, arrives and hides it.]
    func copyBesideFence() {
        guard let late = beginLateWrite(delayMilliseconds: 2_000, .none, putOnlyAtOneReplica) else { return }
        cut(late.b, from: late.a, late.c)
        wait(for: item.get(at: late.c))
        network.reconnectAll()
        wait(for: late.change)
        run(milliseconds: 2_000)
        wait(for: item.get(at: late.b))
    }
}
