internal import Cluster

/// Checks that heartbeats are brief whenever the members agree, and that they still pass on what a member lacks.
struct HeartbeatScript {
    let run: ScriptedRun

    private var a: SimulatedNode { run.nodes[0] }
    private var b: SimulatedNode { run.nodes[1] }

    func play() {
        run.putEverywhere("a", run.item)
        expectBrief("after a write")
        moveUnheardMember()
        expectBrief("after a restart")
        run.replaceDisk(of: b)
        run.wait(until: "the disk is recovered") { b.member.map { $0.record != nil && !$0.isRecovering } ?? false }
        expectBrief("after the loss of a disk")
        removeLastMember()
        expectBrief("after a removal")
    }

    /// Only C can tell B how far A's disk has come. The link is cut too briefly for B to suspect A.
    func rollBackBehindCutLink() {
        let c = run.nodes[2]
        run.putEverywhere("a", run.item)
        run.run(milliseconds: 1_000)
        run.cut(a, from: b)
        run.run(milliseconds: 5)
        a.copyDisk()
        run.network.holds = { !$0.isHeartbeat && $0.involves(b) && $0.involves(c) }
        run.wait(for: run.item.put("b", at: a))
        run.run(milliseconds: 600)

        a.kill()
        a.rollBackDisk()
        run.network.reconnectAll()
        run.cut(a, from: c)
        a.start()
        run.run(milliseconds: 500)
        let read = run.item.get(at: b)
        run.wait(for: read)
        if case .found(let row)? = read.answer, row.text != "b" {
            run.checker.fail("a strong read misses a write, because B has not noticed the rollback")
        }
        run.network.holds = nil
        run.network.release()
    }

    /// A returns at another address, and its heartbeats do not reach B. Only the others can tell B where it is.
    private func moveUnheardMember() {
        a.kill()
        for node in run.others(than: a) { run.waitUntilDead(a, for: node) }
        expectBrief("beside a dead member")
        run.network.holds = { $0.from == a.index && $0.to == b.index }
        a.move()
        a.start()
        run.wait(until: "B finds A at its new address") {
            b.member?.members.contains { $0.nodeID == a.id && $0.state == .alive } == true
        }
        run.network.holds = nil
    }

    /// After its restart, B is the only member that still has the properties of the removed one.
    private func removeLastMember() {
        guard let last = run.nodes.last else { return }
        run.begin(.remove(last.id), at: b)
        run.wait(until: "the member has left") { last.member?.hasLeft == true }
        run.run(milliseconds: 500)
        b.kill()
        b.start()
    }

    private func expectBrief(_ occasion: String) {
        run.run(milliseconds: 2_000)
        var counts = (brief: 0, whole: 0)
        let count = { (bytes: [UInt8], lane: PeerLane) in
            guard lane == .gossip, let message = try? GossipMessage(decoding: bytes), isBetweenMembers(message) else {
                return
            }
            if message.bootstrap.digest == nil { counts.whole += 1 } else { counts.brief += 1 }
        }
        run.network.onSend = count
        run.network.onAnswer = count
        run.run(milliseconds: 500)
        run.network.onSend = nil
        run.network.onAnswer = nil
        if counts.whole > 0 || counts.brief == 0 { run.checker.fail("the heartbeats \(occasion) are \(counts)") }
    }

    private func isBetweenMembers(_ message: GossipMessage) -> Bool {
        let running = run.nodes.filter { $0.member?.record != nil }.map(\.id)
        return running.contains(message.sender.nodeID) && running.contains { $0 == message.target }
    }
}
