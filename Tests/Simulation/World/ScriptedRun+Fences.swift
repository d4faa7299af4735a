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

    /// A conditional write first makes the replicas promise to refuse writes of the key with lower versions. This is
    /// the fault that a test injects into one replica after that promise.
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

    /// Stores the value "a" and begins a conditional write that appends to it. The write takes `delayMilliseconds` to
    /// reach the replicas. Meanwhile, one replica restarts or loses its disk, if `accident` says so. Returns nil if the
    /// simulated run has failed.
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
        // Replicas A and B have just promised to refuse writes older than the conditional write. The test now slows the
        // network down, so that the conditional write itself, which the coordinator sends next, arrives late.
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
            // Node C coordinates this put, and first asks the other replicas for their versions of the item. The script
            // then slows the network down, so that C's next messages, which carry the value, arrive late.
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

    /// Tests that before a replica recovers a lost disk, its peers rewrite each item with a pending conditional write
    /// under a new version, so that the pending write cannot take effect later. [Otherwise: A and B promise to refuse
    /// writes older than conditional write X, and A loses the promise with its disk. A recovers an older write Y from
    /// C, and a client reads Y. Then X, computed without Y, arrives at B and C and overwrites Y.]
    func recoverWithoutFence() {
        guard let late = beginLateWrite(delayMilliseconds: 6_000, .losesDisk, putOnlyAtOneReplica) else { return }
        wait(until: "the lost disk is recovered") {
            late.a.member.map { !$0.isRecovering && $0.record != nil } ?? false
        }
        // The script waits for the next heartbeat, from which the other nodes learn that replica A has recovered its
        // lost data and counts towards read quorums again.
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

    /// Tests that read repair cannot bypass a replica's promise to refuse writes older than a pending conditional
    /// write. [Otherwise: replicas A and B make the promise. A strong read finds an older value X on replica C, copies
    /// X to A and returns X. The conditional write then overwrites X, although its condition was never checked against
    /// X.]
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
