internal import Cluster

extension SimulatedDisk {
    func hasRoom(for write: ReplicaWrite) -> Bool { health != .reserveOnly || write.item.isGone || write.mayUseReserve }
}

extension SimulatedStore {
    var refusal: WriteRefusal? {
        if isFailed { return .inputOutput(Self.brokenMessage) }
        return disk.health == .full || disk.health == .reserveOnly ? .diskFull : nil
    }

    func submit(_ state: TableState, completion: @escaping (WriteResult) -> Void) {
        guard disk.health != .reserveOnly || state.isDeleted else {
            return process.enqueue { completion(.refused(.diskFull)) }
        }
        submit(copy: state, completion: completion)
    }
}

// The use of the reserve of full disks. A and B are full, and C is the last disk that has room.
extension ScriptedRun {
    func readOnFullDisks() {
        let (a, b, c) = (nodes[0], nodes[1], nodes[2])
        putEverywhere("old", item)
        readBesideOneFullDisk()

        leaveOnLastDisk("written back")
        expectRead(of: "written back", at: c)

        // The failed edit leaves fences above the item, so the read must settle the key.
        leaveOnLastDisk("settled")
        wait(for: item.append("edit", at: c))
        if [a, b].contains(where: { item.stored(on: $0)?.text == "settled" }) {
            checker.fail("a conditional write has used the reserve of a full disk")
        }
        let read = item.get(at: c)
        wait(for: read)
        guard case .found? = read.answer else { return checker.fail("a strong read cannot settle a key on full disks") }

        leaveOnLastDisk("deleted")
        let delete = item.deleteByEdit(at: c)
        wait(for: delete)
        for node in nodes { node.disk.health = .good }
        guard case .written? = delete.answer else { return checker.fail("a delete has failed on full disks") }
    }

    /// C is slow but has room, so the read has no need of A's reserve.
    private func readBesideOneFullDisk() {
        let (a, b, c) = (nodes[0], nodes[1], nodes[2])
        let sync = c.disk.syncMicroseconds
        for node in [a, c] { node.disk.health = .reserveOnly }
        wait(for: item.put("spare", at: b))
        wait(until: "one disk holds the failed write") { item.stored(on: b)?.text == "spare" }
        c.disk.health = .good
        c.disk.syncMicroseconds = 100_000...100_001
        expectRead(of: "spare", at: b)
        c.disk.syncMicroseconds = sync
        if item.stored(on: a)?.text == "spare" { checker.fail("a read has used a reserve that it did not need") }
    }

    private func leaveOnLastDisk(_ value: String) {
        let (a, b, c) = (nodes[0], nodes[1], nodes[2])
        for node in [a, b] { node.disk.health = .reserveOnly }
        c.disk.health = .good
        wait(for: item.put(value, at: c))
        wait(until: "the last disk holds the failed write") { item.stored(on: c)?.text == value }
        c.disk.health = .reserveOnly
    }

    private func expectRead(of value: String, at node: SimulatedNode) {
        let read = item.get(at: node)
        wait(for: read)
        if case .found(let found)? = read.answer, found.text == value { return }
        checker.fail("a strong read has not returned \"\(value)\" from full disks")
    }
}
