internal import Cluster

// Scripted runs of the simulation that test the purge of tombstones.
extension ScriptedRun {
    /// Tests that replicas store the time up to which they have purged tombstones, and refuse older copies of items
    /// that they lack. [Otherwise: a deleted item's tombstone is purged. C's disk returns to a state from before the
    /// delete, the others copy the item from C, and it comes back.]
    func rollBackBehindPurge() {
        let c = nodes[2]
        putEverywhere("a", item)
        c.copyDisk()
        deleteEverywhere(item)
        wait(until: "the tombstone is purged") { nodes.allSatisfy { item.stored(on: $0) == nil } }
        rollBack(c)
    }

    /// Tests that the replicas of a partition purge tombstones only when they all hold the same rows. After a purge, a
    /// replica assumes that any old item that it lacks was deleted. [Otherwise: replica C has missed an item that A and
    /// B hold, and after the purge C treats the item as deleted.]
    func purgeWithMissingItem() {
        let (a, b, c) = (nodes[0], nodes[1], nodes[2])
        putEverywhere("a", otherItem)
        cut(c, from: a, b)
        wait(for: item.put("a", at: a))
        network.reconnectAll()
        deleteEverywhere(otherItem)
        run(milliseconds: 4_000)
        wait(for: item.get(at: c))
    }

    /// Tests that a replica which is about to purge tombstones refuses writes as old as these. [Otherwise: the replicas
    /// have compared their rows, and all hold a live item. Then an old delete of it reaches one of them, which stores
    /// and purges the tombstone. The item is deleted on this replica and live on the others.]
    func deleteLateDuringPurge() {
        putEverywhere("a", item)
        putEverywhere("a", otherItem)
        deleteEverywhere(otherItem)
        let late = replicas[2]
        guard let live = item.stored(on: late) else { return checker.fail("the item is missing") }
        wait(until: "all replicas have promised the purge") {
            replicas.allSatisfy { $0.disk.mark(of: 0).promised > live.version.clock }
        }
        run(milliseconds: UInt64(world.random.within(10...18)))
        item.noteLostDelete()
        let clock = HybridTimestamp(rawValue: live.version.clock.rawValue + 1)
        let tombstone = StoredItem(tombstone: Version(clock: clock, writeID: 1))
        late.store?.submit(
            ReplicaWrite(table: item.subject.table.id, key: item.subject.key, item: tombstone)) { _ in }
        run(milliseconds: 1_000)
        wait(for: item.get(at: late))
        cut(late, from: replicas[0], replicas[1])
        wait(for: item.get(at: replicas[0]))
    }

    /// Tests that a replica which has missed a purge of tombstones catches up on the purge during anti-entropy.
    /// [Otherwise: all replicas agree to a purge, and its coordinator is frozen. Meanwhile replica B loses its disk and
    /// copies the tombstones back from its peers. B no longer knows of the agreement, so it never purges them.]
    func loseDiskDuringPurge() {
        putEverywhere("a", item)
        deleteEverywhere(item)
        let (leader, other) = (replicas[0], replicas[1])
        guard let deleted = item.stored(on: leader)?.version.clock, let process = leader.process
        else { return checker.fail("the leader is not running") }
        wait(until: "all replicas have promised the purge") {
            replicas.allSatisfy { $0.disk.mark(of: 0).promised > deleted }
        }
        // The replica that leads the tombstone purge now asks the other replicas for digests of their rows. The test
        // suspends the leader's process before the answers arrive.
        run(milliseconds: 9)
        process.freeze()
        run(milliseconds: 12)
        other.kill()
        other.loseDisk()
        other.start()
        wait(until: "the lost disk is recovered") { other.member.map { !$0.isRecovering && $0.record != nil } ?? false }
        leader.thaw(process)
    }

    /// Tests that a replica which has purged a tombstone counts as holding it. [Otherwise: a strong read finds the
    /// tombstone on one replica, cannot copy it to the others, and fails.]
    func readDuringPurge() {
        let late = replicas[2]
        putEverywhere("a", item)
        deleteEverywhere(item)
        network.holds = { $0.isPurge && $0.to == late.index }
        wait(until: "a replica has purged the tombstone") { item.stored(on: replicas[1]) == nil }
        let read = item.get(at: late)
        wait(for: read)
        if read.answer != .noItem { checker.fail("a deleted item cannot be read while its tombstone is being purged") }
        network.release()
    }
}
