internal import Cluster

// Test scripts in which N, R and W change, and the members stay the same.
extension ScriptedRun {
    /// Tests that a member which keeps its replica copies from those that give theirs up. [Otherwise: two of three
    /// replicas acknowledge a write. N becomes 1, and the third replica answers a read with the old item.]
    func keepReplicaThatMissedWrite() {
        guard let single = try? Quorums(replicas: 1, members: 1) else { preconditionFailure("N = 1 is invalid") }
        let kept = replicas[0]
        putEverywhere("old", item)
        isolate(kept)
        wait(for: item.put("new", at: replicas[1]))
        run(milliseconds: 20)
        network.reconnectAll()
        network.holds = \.isComparison
        begin(.setQuorums(single), at: nodes[0])
        run(milliseconds: 2_000)
        if item.stored(on: kept)?.value != Array("old".utf8) { checker.fail("\(kept.id) has not missed the write") }
        network.holds = nil
        wait(until: "N is 1") { nodes.allSatisfy { $0.member?.record?.quorums == single } }
        if replicas.map(\.id) != [kept.id] { checker.fail("the replicas are \(replicas.map(\.id))") }
        wait(for: item.get(at: kept))
    }
}
