internal import Cluster

// Test scripts in which the only partition moves to another member. When one of four members leaves, the nodes have the
// roles of `Removal`. When a fourth node joins three members, it takes the partition over from the third one.
extension ScriptedRun {
    private struct Removal {
        /// The member that proposes the records. It keeps its replica, as does `kept`.
        let proposer: SimulatedNode
        let leaving: SimulatedNode
        /// The member that gets the replica of the leaving one.
        let new: SimulatedNode
        let kept: SimulatedNode
    }

    /// Stores the value "old" on all replicas, and returns the roles of the four members.
    private func prepareRemoval() -> Removal {
        putEverywhere("old", item)
        if replicas.contains(where: { $0 === nodes[2] }) { checker.fail("the replicas are \(replicas.map(\.id))") }
        return Removal(proposer: nodes[0], leaving: nodes[1], new: nodes[2], kept: nodes[3])
    }

    /// Begins the removal, and returns when all members use its first record. The network holds back the copying.
    private func beginWithoutCopying(_ removal: Removal) {
        network.holds = { $0.asksToSettle || $0.isComparison }
        begin(.remove(removal.leaving.id), at: removal.proposer)
        wait(until: "all members use the record") { nodes.allSatisfy { $0.member?.record?.next != nil } }
    }

    /// Begins the removal, and returns when all members have copied their partitions. The network holds back the
    /// proposal that completes the removal, but not one that cancels it. It does so only on the way to the new replica,
    /// because a message to another one may also carry the proposer's requests for rows.
    private func beginWithoutEnding(_ removal: Removal) {
        network.holds = { message in
            message.to == removal.new.index && message.calls.contains { call in
                guard case .change(.prepare(let record)) = call else { return false }
                return record.member(removal.leaving.id) == nil
            }
        }
        begin(.remove(removal.leaving.id), at: removal.proposer)
        wait(until: "all members are ready") { nodes.allSatisfy { $0.member?.changeStatus?.isReady == true } }
    }

    private func waitForEnd(epoch: UInt32) {
        wait(until: "the change has ended") {
            nodes.allSatisfy { $0.member?.hasLeft == true || isStable($0, epoch: epoch) }
        }
    }

    /// Makes an eventual write through `node` that reaches no other node.
    private func putAlone(at node: SimulatedNode) {
        isolate(node)
        wait(for: item.put("new", at: node, .eventual))
        network.reconnectAll()
    }

    /// Fails the run if an eventual read contradicts what all replicas have stored: whether the item `exists`.
    private func requireEventualRead(of item: ScriptedRequests, at node: SimulatedNode, exists: Bool) {
        guard let process = node.process, let member = node.member else { return }
        let subject = item.subject
        var answer: Coordinator.ReadAnswer?
        process.enqueue {
            let known = member.get(table: subject.table, key: subject.key, consistency: .eventual, trace: .none) {
                answer = $0
            }
            if let known { answer = known }
        }
        wait(until: "an eventual read is answered") { answer != nil }
        if case .found? = answer, !exists { checker.fail("an eventual read at \(node.id) finds a purged item") }
        if answer == .noItem, exists { checker.fail("an eventual read at \(node.id) misses an item of all replicas") }
    }

    /// Fails the run unless a scan lists exactly `otherItem`, because `item` is deleted.
    private func requireScanWithoutItem(at node: SimulatedNode) {
        guard let process = node.process, let member = node.member else { return }
        let request = PageRequest(table: item.subject.table)
        var answer: Coordinator.PageAnswer?
        process.enqueue { member.page(request, trace: .none) { answer = $0 } }
        wait(until: "a scan is answered") { answer != nil }
        guard case .page(let page)? = answer else { return checker.fail("a scan fails") }
        if page.entries.map(\.key) != [otherItem.subject.key] {
            checker.fail("a scan lists a deleted item, or misses a live one")
        }
    }
}

// The scripts that test from which replicas, and when, the next members copy.
extension ScriptedRun {
    /// Tests that members copy only from a replica that uses the first record of the change. [Otherwise: that replica
    /// acknowledges a write under the old record after the others have copied from it, and then leaves.]
    func writeAtSourceWithOldRecord() {
        let leaving = nodes[2]
        putEverywhere("old", item)
        // Members copy only while their table catalogs are equal, which takes a few heartbeats.
        run(milliseconds: 1_000)
        network.holds = { $0.isHeartbeat && $0.involves(leaving) }
        begin(.remove(leaving.id), at: nodes[0])
        run(milliseconds: 1_500)
        putAlone(at: leaving)
        network.holds = nil
        waitForEnd(epoch: 3)
    }

    /// Tests that a put which waits for a slow disk is either copied or not acknowledged. [Otherwise: a member that is
    /// being removed as dead sends a put under the old record. A replica queues it behind the new record, and the
    /// others copy from that replica without it. The put is then acknowledged, but only one next replica holds it.]
    func queuePutBehindRecord() {
        let removal = prepareRemoval()
        let (leaving, kept) = (removal.leaving, removal.kept)
        let put = holdPut(at: leaving)
        network.holds = { $0.involves(leaving) }
        for node in others(than: leaving) { waitUntilDead(leaving, for: node) }
        kept.disk.syncMicroseconds = 50_000...50_001
        begin(.remove(leaving.id), at: removal.proposer)
        wait(until: "the replica stores the record") { kept.store?.committing?.rows[.record] != nil }
        kept.disk.syncMicroseconds = 2_000_000...2_000_001
        releasePuts(of: leaving, to: kept)
        run(milliseconds: 100)
        kept.disk.syncMicroseconds = SimulatedDisk.usualSyncMicroseconds
        wait(until: "the member is removed") { others(than: leaving).allSatisfy { isStable($0, epoch: 3) } }
        isolate(kept)
        wait(for: item.get(at: removal.new))
        network.reconnectAll()
        wait(for: put)
    }

    /// Tests that the next replicas also copy from a member that gives the partition up but stays in the cluster.
    /// [Otherwise: that member alone has acknowledged an eventual write, and removes it with the partition.]
    func addMemberInPlaceOfNewestItem() {
        putEverywhere("old", item)
        putAlone(at: nodes[2])
        begin(.add(nodes[3].id), at: nodes[0])
        waitForEnd(epoch: 3)
    }

    /// Tests that a leaving member is copied from even if it seems dead for a while. [Otherwise: the change ends, and
    /// an eventual write that only this member has acknowledged is lost, although no disk is.]
    func freezeLeavingMember() {
        let removal = prepareRemoval()
        putAlone(at: removal.leaving)
        beginWithoutCopying(removal)
        run(milliseconds: 300)
        removal.leaving.process?.freeze()
        network.holds = nil
        run(milliseconds: 5_000)
        if removal.new.member?.changeStatus?.isReady != false {
            checker.fail("a member is ready without the newest write of a frozen replica")
        }
        removal.leaving.thaw()
        waitForEnd(epoch: 3)
    }

    /// Tests that every change copies anew. [Otherwise: the members were ready for a change that was cancelled. The
    /// same change begins again, and ends without a write that was acknowledged in between.]
    func repeatCancelledChange() {
        let removal = prepareRemoval()
        beginWithoutEnding(removal)
        begin(.cancel, at: removal.proposer)
        waitForEnd(epoch: 3)
        network.holds = nil
        putAlone(at: removal.leaving)
        begin(.remove(removal.leaving.id), at: removal.proposer)
        waitForEnd(epoch: 5)
    }

    /// Tests that a node recovers if its join ends on the readiness of a disk that it has lost. [Otherwise: it is a
    /// replica with an empty disk.]
    func loseDiskWhenReady() {
        let new = nodes[3]
        putEverywhere("old", item)
        begin(.add(new.id), at: nodes[0])
        wait(until: "the node counts in quorums") { new.member?.changeStatus?.isLearning == false }
        network.holds = \.asksToAccept
        wait(until: "the end of the change is proposed") { !network.held.isEmpty }
        replaceDisk(of: new)
        wait(until: "the node is joining again") { new.member?.record != nil }
        network.holds = nil
        network.release()
        wait(until: "the node has joined") { isStable(new, epoch: 4) }
        requireEventualRead(of: item, at: new, exists: true)
    }
}

// The scripts that test which replicas count for clients during a change.
extension ScriptedRun {
    /// Tests that an eventual write needs one of the next replicas. [Otherwise: the leaving replica acknowledges it
    /// alone, after the others have copied from it.]
    func writeAtLeavingReplica() {
        let removal = prepareRemoval()
        beginWithoutEnding(removal)
        putAlone(at: removal.leaving)
        network.holds = nil
        waitForEnd(epoch: 3)
    }

    /// Tests that an eventual write needs one of the current replicas. [Otherwise: a future replica acknowledges it
    /// alone, the change is cancelled, and that member removes the row.]
    func writeAtFutureReplica() {
        let removal = prepareRemoval()
        beginWithoutCopying(removal)
        putAlone(at: removal.new)
        network.holds = { $0.from == removal.new.index && !$0.isHeartbeat }
        begin(.cancel, at: removal.proposer)
        waitForEnd(epoch: 3)
    }

    /// Tests that a single member goes on serving when the second node dies during its join: at once while that node is
    /// learning, and otherwise as soon as it is taken for dead. [Otherwise: strong operations need both nodes.]
    func killNewcomer(whileLearning: Bool) {
        let (member, new) = (nodes[0], nodes[1])
        putEverywhere("old", item)
        network.holds = { whileLearning ? $0.isComparison : $0.asksToSettle }
        begin(.add(new.id), at: member)
        wait(until: "the node is joining") { new.member?.changeStatus?.isLearning == whileLearning }
        new.kill()
        network.holds = nil
        if !whileLearning {
            waitUntilDead(new, for: member)
            run(milliseconds: 2_000)
        }
        let put = item.put("new", at: member)
        wait(for: put)
        guard case .done? = put.answer else { return checker.fail("a write fails because a joining node is dead") }
        new.start()
        waitForEnd(epoch: 4)
        requireEventualRead(of: item, at: new, exists: true)
        wait(for: item.get(at: new))
    }

    /// Tests that a future replica neither answers eventual reads nor counts among the current replicas. [Otherwise: it
    /// reports that there is no item, or forms a read quorum with the one replica that has missed a write.]
    func readAtFutureReplica() {
        let removal = prepareRemoval()
        isolate(removal.proposer)
        wait(for: item.put("new", at: removal.kept))
        network.reconnectAll()
        beginWithoutCopying(removal)
        requireEventualRead(of: item, at: removal.new, exists: true)
        cut(removal.new, from: removal.leaving, removal.kept)
        wait(for: item.get(at: removal.new))
        network.reconnectAll()
        network.holds = nil
        waitForEnd(epoch: 3)
    }
}

// The scripts that test purges and the removal of rows around a change.
extension ScriptedRun {
    /// Tests that the rows which a member has kept of a former partition do not bring a purged item back, neither in a
    /// scan nor when the member gets the partition again. It must also copy the rows below the purge mark before it
    /// adopts that mark. [Otherwise: it refuses these rows, and reports live items as deleted.]
    func returnPartition() {
        let (returning, guest) = (nodes[2], nodes[3])
        putEverywhere("a", item)
        begin(.add(guest.id), at: nodes[0])
        waitForEnd(epoch: 3)
        putEverywhere("b", otherItem)
        deleteEverywhere(item)
        wait(until: "the tombstone is purged") { replicas.allSatisfy { item.stored(on: $0) == nil } }
        if item.stored(on: returning) == nil { checker.fail("the former replica has removed its rows already") }
        requireScanWithoutItem(at: nodes[0])
        begin(.remove(guest.id), at: nodes[0])
        wait(until: "the partition has returned") { isStable(returning, epoch: 6) }
        requireEventualRead(of: item, at: returning, exists: false)
        wait(for: otherItem.get(at: returning))
    }

    /// Tests that nothing is purged or removed during a change. [Otherwise: the current replicas purge a tombstone that
    /// the future replica has missed, and a scan lists the item again. Or the future replica removes what it has
    /// copied, because it does not hold the partition yet.]
    func prolongChange() {
        putEverywhere("b", otherItem)
        let removal = prepareRemoval()
        beginWithoutEnding(removal)
        isolate(removal.new)
        wait(for: item.delete(at: removal.proposer))
        network.reconnectAll()
        run(milliseconds: 4_000)
        // Anti-entropy would repair the future replica as soon as the change has ended.
        network.holds = \.isComparison
        waitForEnd(epoch: 3)
        requireEventualRead(of: otherItem, at: removal.new, exists: true)
        requireScanWithoutItem(at: removal.proposer)
    }
}
