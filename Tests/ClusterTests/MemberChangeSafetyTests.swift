import Testing

@testable import Cluster

/// Tests what a membership change copies and records, and which changes the members refuse.
@Suite struct MemberChangeSafetyTests {
    /// Starts a node that waits to join the cluster. `contradiction` is what its flags object to a cluster record.
    private func addCandidate(
        to group: MemberGroup, contradiction: @escaping (ClusterRecord) -> String? = { _ in nil },
        _ change: (inout MemberSettings) -> Void = { _ in }
    ) throws {
        var settings = MemberGroup.settings("node-\(group.nodes.count + 1)", expect: 0, seeds: ["node-1"])
        change(&settings)
        let node = group.add(settings, store: 9)
        node.contradiction = contradiction
        try group.start(node)
        group.run(milliseconds: 3_000)
    }

    private func copySlowly(_ settings: inout MemberSettings) {
        settings.copiedBytesPerSecond = ChangeLimits.copiedItemBytes
        settings.antiEntropyIntervalMilliseconds = 1_000
    }

    @Test("Members get the rows of their new partitions only at the copy rate", arguments: [true, false])
    func copyRate(adds: Bool) throws {
        let group = try MemberGroup.bootstrapped(adds ? 3 : 4, copySlowly)
        if adds { try addCandidate(to: group, copySlowly) }
        for number in 0..<200 { _ = group.write("\(number)", "k\(number)", at: 0) }
        let before = group.nodes.map(\.store.state.items.count)
        #expect(group.request(adds ? .add("node-4") : .remove("node-4"), at: 0) == nil)
        group.run(milliseconds: 8_000)
        for (index, node) in group.nodes.enumerated() {
            let status = try #require(group.member(index).changeStatus)
            #expect(node.store.state.items.count - before[index] == Int(status.ownProgress.items))
        }
        #expect(group.nodes.map(\.store.state.items.count) != before)
    }

    @Test("A failed member that returns with an empty disk still recovers after its removal is cancelled")
    func emptyDiskOfFailedMember() throws {
        let group = try MemberGroup.bootstrapped()
        try addCandidate(to: group)
        group.stop(2)
        group.run(milliseconds: 12_000)
        #expect(group.request(.replace("node-3", with: "node-4"), at: 0) == nil)
        group.stop(3)
        try group.replaceDisk(2)
        group.run(milliseconds: 2_000)
        #expect(group.request(.cancel, at: 0) == nil)
        group.run(milliseconds: 2_000)
        try #require(group.member(2).record?.epoch == 3 && group.member(2).isRecovering)
        try group.restart(2)
        #expect(group.member(2).isRecovering)
        #expect(group.run(until: { !group.member(2).isRecovering }, atMost: 30_000) != nil)
    }
}
