internal import Cluster

// Test scripts in which members lose their disks while they agree on the next cluster record. A run fails if two
// different records of one epoch come into force. A is the member that normally proposes.
extension ScriptedRun {
    func waitUntilDead(_ node: SimulatedNode, for observer: SimulatedNode) {
        wait(until: "\(observer.id) takes \(node.id) for dead") {
            observer.member?.members.contains { $0.nodeID == node.id && $0.state == .dead } ?? false
        }
    }

    private func waitUntilRecovered(_ node: SimulatedNode) {
        wait(until: "\(node.id) has recovered") { node.member.map { $0.record != nil && !$0.isRecovering } ?? false }
    }

    private func removeFailed(_ failed: SimulatedNode, at node: SimulatedNode) {
        begin(.remove(failed.id), at: node)
        wait(until: "the failed member is removed") {
            isStable(node, epoch: 3) && node.member?.record?.nodeIDs.contains(failed.id) == false
        }
    }

    /// Lets A accept its own record, which removes C, and cuts A off before any other member has accepted that record.
    /// The network goes on holding back A's requests to accept it.
    private func isolateProposerWithRecord(_ a: SimulatedNode, _ c: SimulatedNode) {
        network.holds = { $0.asksToAccept && $0.from == a.index }
        begin(.remove(c.id), at: a)
        isolate(a)
    }

    /// Tests that a member with an empty disk accepts no record. [Otherwise: B and C remove A, and C loses its disk. A
    /// second operator asks A to remove B, and A puts its own record in force with the acceptance of C.]
    func askEmptyDiskToAccept() {
        let (a, b, c) = (nodes[0], nodes[1], nodes[2])
        isolateProposerWithRecord(a, c)
        removeFailed(a, at: b)
        network.holds = nil
        network.reconnectAll()
        isolate(b)
        replaceDisk(of: c)
        waitUntilDead(b, for: a)
        request(.remove(b.id), at: a) { _ in }
        run(milliseconds: 3_000)
        network.reconnectAll()
    }

    /// Tests that a recovered member keeps the promises of its lost disk. [Otherwise: C promises a ballot to B, which
    /// removes A, and loses its disk. After its recovery it accepts A's record under a lower ballot, and then B's.]
    func losePromiseWithDisk() {
        let (a, b, c) = (nodes[0], nodes[1], nodes[2])
        isolateProposerWithRecord(a, c)
        network.holds = \.asksToAccept
        begin(.remove(a.id), at: b)
        replaceDisk(of: c)
        network.reconnectAll()
        cut(a, from: b)
        waitUntilRecovered(c)
        request(.remove(b.id), at: a) { _ in }
        // Only heartbeats spread a record that is in force. Without them, C is still asked for the same epoch by B.
        network.holds = { $0.asksToAccept && $0.from == b.index || $0.isHeartbeat && $0.involves(a) }
        run(milliseconds: 2_000)
        network.holds = { $0.isHeartbeat && $0.involves(a) }
        run(milliseconds: 2_000)
        network.reconnectAll()
    }

    /// Tests that a vote goes on without the member that an operator has named last. [Otherwise: B is to be removed as
    /// failed and returns. C fails for good, and can never be removed, because the vote waits for it.]
    func failOtherMemberDuringVote() {
        let (a, b, c) = (nodes[0], nodes[1], nodes[2])
        isolateProposerWithRecord(a, c)
        waitUntilDead(b, for: a)
        request(.remove(b.id), at: a) { _ in }
        run(milliseconds: 100)
        network.holds = nil
        network.reconnectAll()
        isolate(c)
        removeFailed(c, at: a)
        network.reconnectAll()
    }

    /// Tests that one ballot never stands for two records. [Otherwise: A proposes to remove C, restarts, and puts a
    /// record that removes B in force under the same ballot. Its first requests arrive late, and replace what B and C
    /// have accepted. A fails, and the others complete the first record: two clusters.]
    func restartProposerDuringVote() {
        let (a, b, c) = (nodes[0], nodes[1], nodes[2])
        network.holds = \.asksToAccept
        begin(.remove(c.id), at: a)
        wait(until: "A has asked B and C to accept its record") { network.held.count >= 2 }
        a.kill()
        network.holds = nil
        a.start()
        var nextAt = world.now
        wait(until: "a record is in force on A") {
            if world.now >= nextAt {
                nextAt = world.now + 50_000
                request(.remove(b.id), at: a) { _ in }
            }
            return a.member?.record?.next != nil
        }
        // The heartbeats with which A spreads the record are lost, and only then the late requests arrive.
        isolate(a)
        a.kill()
        run(milliseconds: 20)
        network.reconnectAll()
        network.release()
        run(milliseconds: 100)
        removeFailed(a, at: b)
    }

    /// Begins the removal of B, which is cut off, so that A needs the acceptances of C and D. Only A and B hold
    /// the partition, so C and D can recover a lost disk without A.
    private func beginRemovalOfFourth() -> (a: SimulatedNode, b: SimulatedNode, c: SimulatedNode, d: SimulatedNode) {
        let (a, b, c, d) = (nodes[0], nodes[3], nodes[1], nodes[2])
        isolate(b)
        begin(.remove(b.id), at: a)
        return (a, b, c, d)
    }

    /// Tests that the acceptance of a disk that has been replaced does not count. [Otherwise: C accepts, loses its
    /// disk, and recovers before D accepts. The record comes into force on A alone. Then D loses its disk, too, and the
    /// others remove A by another record.]
    func loseAcceptanceWithDisk() {
        network.holds = { [nodes] in $0.asksToAccept && $0.to == nodes[2].index }
        let (a, b, c, d) = beginRemovalOfFourth()
        wait(until: "C has accepted the record") { c.disk.rows[.nextRecord] != nil }
        run(milliseconds: 20)
        network.reconnectAll()
        cut(a, from: b, c)
        // The others accept a new disk only when the process with the old one has been silent for a while.
        c.kill()
        run(milliseconds: 1_200)
        replaceDisk(of: c)
        run(milliseconds: 1_500)
        network.holds = { $0.isHeartbeat && $0.involves(a) }
        network.release()
        waitUntilRecovered(c)
        isolate(a)
        replaceDisk(of: d)
        waitUntilRecovered(d)
        removeFailed(a, at: c)
        network.reconnectAll()
    }

    /// Tests that recovering members pass an accepted record on. [Otherwise: the record is in force on A alone. C and D
    /// lose their disks one after the other, and remove A by another record.]
    func loseDisksOfAcceptorsInTurn() {
        let (a, _, c, d) = beginRemovalOfFourth()
        network.holds = { $0.isHeartbeat && $0.involves(a) }
        wait(until: "the record is in force on A") { a.member?.record?.next != nil }
        network.reconnectAll()
        isolate(a)
        for node in [c, d] {
            replaceDisk(of: node)
            waitUntilRecovered(node)
        }
        removeFailed(a, at: c)
        network.reconnectAll()
    }
}
