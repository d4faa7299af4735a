internal import Cluster

// The scripts in which the only fence of an offer may be lost with its grantor. C alone holds an older put, which a
// client may then read. The offer was computed without that put, so it must not appear on B afterwards.
extension OfferScript {
    /// A crashes as soon as it has sent an offer, which arrives after its restart.
    func restartCoordinator() {
        prepareOlderPut()
        // The hold keeps the fence in the commit queue, which no crash survives.
        let store = a.store
        store?.hold(forSnapshot: 1) { _ in }
        a.process?.after(5_000) { store?.endSnapshot(1) }
        holdOffers()
        network.holds = { $0.involves(b) }
        a.kill()
        a.start()
        waitUntilVotes(a)
        let read = item.get(at: c)
        run.run(milliseconds: 100)
        releaseOffer(to: b)
        expectRow("a+x", on: b)
        releaseAll()
        expectKept(value(of: read))
    }

    /// A loses its disk while the offer waits in a commit queue.
    func loseDiskBesideQueuedOffer() {
        prepareOlderPut()
        stallOffer()
        run.replaceDisk(of: a)
        copyBesideQueuedOffer()
        let seen = a.member?.isRecovering == false ? readWithoutB() : nil
        endStall(health: .good)
        waitUntilVotes(a)
        expectKept(seen ?? readWithoutB())
    }

    /// A is removed as failed, and the offer waits in a commit queue behind the cluster record.
    func removeBesideQueuedOffer() {
        prepareOlderPut()
        holdOffers()
        let sentAt = run.world.now
        failGrantor()
        turnClocksBack(to: sentAt)
        slowDown(b, syncMilliseconds: 20)
        run.request(.remove(a.id), at: b) { _ in }
        run.wait(until: "B stores the record") { b.store?.committing?.rows[.record] != nil }
        stallCommitOfOffer()
        copyBesideQueuedOffer()
        endStall(health: .good)
        correctClocks()
        waitForRemoval()
        expectKept(readWithoutB())
    }

    /// A replica usually reports its leaves behind its queued writes. A full disk refuses that barrier.
    private func copyBesideQueuedOffer() {
        b.disk.health = .full
        waitUntilBIsAskedToSettle()
        run.run(milliseconds: 2_000)
        expectSchedule(b.store?.isWriting(item.subject.key) == true, "the offer stays in the commit queue")
    }

    /// An offer arrives after A's recovery, at a replica that has restarted without the new store id.
    func loseDiskBesideLateOffer() {
        prepareOlderPut()
        holdOffers()
        let sentAt = run.world.now
        b.disk.health = .full
        run.replaceDisk(of: a)
        waitUntilVotes(a)
        expectSchedule(readWithoutB() == "w", "a client reads the older put")
        // C relays the new store id only while A is alive.
        failGrantor()
        turnClocksBack(to: sentAt)
        b.kill()
        b.disk.health = .good
        b.start()
        waitUntilVotes(b)
        expectRow("a", on: b)
        releaseOffer(to: b)
        correctClocks()
        expectKept("w")
    }

    /// A is removed as failed. The offer reaches a replica from which the others have copied already.
    func removeBesideLateOffer() {
        prepareOlderPut()
        holdOffers()
        let sentAt = run.world.now
        failGrantor()
        network.holds = { $0.isComparison && $0.from == b.index }
        run.begin(.remove(a.id), at: b)
        run.wait(until: "the others have copied from B") {
            run.nodes.allSatisfy { $0 === a || $0 === b || $0.member?.changeStatus?.isReady == true }
        }
        turnClocksBack(to: sentAt)
        expectRow("a", on: b)
        releaseOffer(to: b)
        correctClocks()
        releaseAll()
        waitForRemoval()
        expectKept(readWithoutB())
    }

    /// The commit of an offer fails, A loses its disk, and the row appears when the store is reopened.
    func loseDiskBesideFailedCommit() {
        plant("w", on: c)
        stallOffer()
        endStall(health: .broken)
        run.replaceDisk(of: a)
        waitUntilBIsAskedToSettle()
        readAndReopen()
    }

    /// The same, but the commit fails only after the recovery has asked for unsettled fences.
    func failCommitDuringRecovery() {
        plant("w", on: c)
        stallOffer()
        run.replaceDisk(of: a)
        waitUntilBIsAskedToSettle()
        drain()
        endStall(health: .broken)
        readAndReopen()
    }

    private func endStall(health: SimulatedDisk.Health) {
        b.disk.health = health
        b.disk.isStalled = false
    }

    /// Requires: the item is new to B, because a failed store could not list its row for the recovery.
    private func readAndReopen() {
        run.run(milliseconds: 3_000)
        let seen = read(at: c)
        expectSchedule(item.stored(on: b) == nil, "the commit of the offer fails")
        b.disk.health = .good
        b.store?.reopen(survivalPercent: 100)
        expectRow("x", on: b)
        waitUntilVotes(a)
        expectValue(seen ?? "x")
    }

    private func stallOffer() {
        holdOffers()
        stallCommitOfOffer()
    }

    private func stallCommitOfOffer() {
        slowDown(b, syncMilliseconds: 20)
        network.release { $0.isOffer && $0.to == b.index }
        run.wait(until: "B syncs the offer") { b.store?.committing?.items.isEmpty == false }
        b.disk.isStalled = true
        speedUp(b)
    }

    func prepareOlderPut() {
        run.putEverywhere("a", item)
        plant("w", on: c)
    }

    /// Also lets a heartbeat tell the others.
    func waitUntilVotes(_ node: SimulatedNode) {
        run.wait(until: "\(node.id) votes") {
            node.member.map { $0.record != nil && !$0.isRecovering && !$0.isUnconfirmed } ?? false
        }
        run.run(milliseconds: 250)
    }

    private func waitUntilBIsAskedToSettle() {
        var isAsked = false
        holdAlso { message in
            if message.asksToSettle, message.to == b.index { isAsked = true }
            return false
        }
        run.wait(until: "B is asked to settle its fences") { isAsked }
    }

    func failGrantor() {
        a.kill()
        for node in run.others(than: a) where node.process?.state == .running { run.waitUntilDead(a, for: node) }
    }

    func waitForRemoval() {
        run.wait(until: "A is removed") { run.others(than: a).allSatisfy { run.isStable($0, epoch: 3) } }
    }

    /// Lets all clocks show an earlier time again, so that the age of an offer does not hide the rule under test.
    func turnClocksBack(to microseconds: UInt64) {
        let measuringMilliseconds: UInt64 = 1_000
        let milliseconds = (run.world.now - microseconds) / 1_000 + measuringMilliseconds
        for node in run.nodes { node.clock.jump(byMilliseconds: -Int64(milliseconds)) }
        run.run(milliseconds: measuringMilliseconds)
    }

    func correctClocks() {
        for node in run.nodes { node.clock.setToTrueTime() }
    }

    func expectKept(_ seen: String?) {
        guard let seen else { return expectSchedule(false, "a client reads without B") }
        releaseAll()
        run.run(milliseconds: 500)
        expectValue(seen)
    }
}
