internal import Cluster

// Scripted runs of the simulation that restore rows of a backup. Each row has a value of its own, by which the check of
// the history tells the writes apart.
extension ScriptedRun {
    /// Tests that a restored item can be read, whatever has become of its tombstone. [Otherwise: the tombstone
    /// supersedes the row, and the restore counts that as stored.]
    func restoreAfterDelete() {
        waitForConditionalWrites()
        putEverywhere("a", item)
        guard let version = item.stored(on: nodes[0])?.version else { return checker.fail("the item is missing") }
        deleteEverywhere(item)
        restore("over a tombstone", version, to: item)

        // The replicas have promised a purge and not made it, so a read of the other item finds nothing at all.
        network.holds = { $0.isPurge }
        deleteEverywhere(item)
        wait(until: "all replicas have promised the purge") {
            replicas.allSatisfy { $0.disk.mark(of: 0).promised > version.clock }
        }
        restore("during a purge", version, to: otherItem)
        network.holds = nil
        network.release()

        wait(until: "the tombstone is purged") { nodes.allSatisfy { item.stored(on: $0) == nil } }
        restore("after a purge", version, to: item)
        wait(for: otherItem.get(at: nodes[0]))
    }

    private func restore(_ value: String, _ version: Version, to item: ScriptedRequests) {
        let row = StoredItem(version: version, isTombstone: false, value: Array(value.utf8))
        let request = item.restore(row, at: replicas[2])
        wait(for: request)
        wait(for: item.get(at: replicas[1]))
        if request.answer != .storedWithNewVersion { checker.fail("a row \(value) did not get a new version") }
    }

    /// Tests that a restore of missing items replaces none. [Otherwise: the restore reads a tombstone, a client's put
    /// is acknowledged, and the restore writes the backup's item over it.]
    func writeDuringRestore() {
        waitForConditionalWrites()
        putEverywhere("a", item)
        guard let version = item.stored(on: nodes[0])?.version, let process = nodes[2].process else {
            return checker.fail("the item is missing")
        }
        deleteEverywhere(item)
        network.holds = { [from = nodes[2].index] in $0.from == from && !$0.isHeartbeat }
        let request = item.restore(StoredItem(version: version, isTombstone: false, value: [0x62]), at: nodes[2])
        run(milliseconds: 2)
        process.freeze()
        network.holds = nil
        network.release()
        run(milliseconds: 2)
        wait(for: item.put("c", at: nodes[0]))
        nodes[2].thaw(process)
        wait(for: request)
        wait(for: item.get(at: nodes[1]))
    }
}
