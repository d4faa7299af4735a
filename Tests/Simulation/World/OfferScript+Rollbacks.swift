internal import Cluster

// The scripts in which B and C acknowledge a put that A misses, and B's disk then goes back to before it. So B holds
// the base of A's offer again.
extension OfferScript {
    /// An offer reaches a replica that has restarted on an earlier copy of its disk, and has not noticed that.
    func offerToRolledBackDisk() {
        putAfterCopy(seenBy: a)
        let edit = holdOffers()
        rollBack(confirmedBy: c)
        releaseOffer(to: b)
        expectValue("w")
        releaseAll()
        finish(edit)
        waitForRecovery()
        waitUntilVotes(b)
        expectValue("w+x")
    }

    /// A replica notices the rollback of its disk while an offer is on its way to it.
    func offerToRecoveringReplica() {
        putAfterCopy(seenBy: c)
        rollBack(confirmedBy: a)
        holdOffers()
        let sentAt = run.world.now
        // B must answer C from its old store, or C refuses the new one for longer than the offer is valid.
        release { $0.isHeartbeat && $0.from == c.index && $0.to == b.index }
        network.holds = \.isComparison
        release(where: \.isHeartbeat)
        waitForRecovery()
        run.wait(until: "B takes writes") { b.member?.knowsCatalog == true }
        expectSchedule(run.world.now < sentAt + Offer.toleranceMilliseconds * 900, "the time of the offer is valid")
        expectRow("a", on: b)
        a.kill()
        releaseOffer(to: b)
        // When A settles its fence, B's grant comes before that of C.
        slowDown(c, syncMilliseconds: 20)
        network.holds = nil
        a.start()
        waitUntilVotes(b)
        speedUp(c)
        expectValue("w")
    }

    /// Only `witness` learns that B's disk has gone beyond its copy.
    private func putAfterCopy(seenBy witness: SimulatedNode) {
        run.putEverywhere("a", item)
        allowHeartbeats(betweenBAnd: witness)
        drain()
        b.copyDisk()
        put(missing: a)
        run.wait(until: "the witness can tell that the copy is old") { witness.knowsLaterDisk(of: b) }
    }

    private func rollBack(confirmedBy peer: SimulatedNode) {
        b.kill()
        drain()
        allowHeartbeats(betweenBAnd: peer)
        b.rollBackDisk()
        b.start()
        waitUntilVotes(b)
        expectRow("a", on: b)
    }

    private func allowHeartbeats(betweenBAnd peer: SimulatedNode) {
        network.holds = { $0.isComparison || $0.isHeartbeat && !($0.involves(b) && $0.involves(peer)) }
    }

    private func waitForRecovery() { run.wait(until: "B notices the rollback") { b.member?.isRecovering == true } }
}
