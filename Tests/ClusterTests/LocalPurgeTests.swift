import Testing

@testable import Cluster
@testable import Maintenance
@testable import Model
@testable import Replication

@Suite("The removal of old tombstones from one partition of a replica")
struct LocalPurgeTests {
    @Test("A purge removes the tombstone of a partition without listing its empty leaves")
    func emptyLeaves() throws {
        let group = try MemberGroup.bootstrapped()
        _ = group.write("a", at: 0)
        guard case .done(let deletion)? = group.write(nil, at: 0) else { return _ = Issue.record("the delete failed") }
        let store = group.nodes[0].store
        let partition = KeyPlace(key: itemKey("k"), partitions: store.partitions).partition
        let (answer, before) = (Answer<PeerAnswer>(), store.listCount)
        LocalPurge(store, partition: partition, mark: deletion.clock) { answer.set($0) }.start()
        _ = store.settle()
        #expect(answer.value == .stored && group.holds() == ["-", "x", "x"])
        #expect(store.listCount - before <= 2)
    }
}
