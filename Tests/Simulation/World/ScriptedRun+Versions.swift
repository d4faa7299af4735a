internal import Cluster

// Scripted runs of the simulation that test the order of versions and the delivery of hints.
extension ScriptedRun {
    /// Tests that a strong read returns a version only when W replicas hold it. [Otherwise: R is 1 and W is 3. A holds
    /// a version that no other replica has, and returns it at once; the next reader asks another replica and does not
    /// find it.]
    func readOneCopy() {
        let (a, b, c) = (nodes[0], nodes[1], nodes[2])
        cut(a, from: b, c)
        wait(for: item.put("a", at: a, .eventual))
        network.reconnectAll()
        wait(for: item.get(at: a))
    }

    /// Tests that two writes never get the same version. [Otherwise: two nodes whose clocks agree write one item in the
    /// same millisecond, and the replicas keep different values under one version.]
    func writeAtTheSameTime() {
        for number in 0..<20 {
            world.run(until: (world.now / 1_000 + 20) * 1_000)
            let writes = [item.put("a\(number)", at: nodes[0]), item.put("b\(number)", at: nodes[1])]
            for write in writes { wait(for: write) }
        }
    }

    /// Tests that the acknowledgement of a hint does not remove a newer hint. A delivers a hint to C. Before C
    /// acknowledges it, a newer write of the item misses C, and its hint replaces the first one on A.
    func replaceHintInFlight() {
        let (a, b, c) = (nodes[0], nodes[1], nodes[2])
        c.kill()
        wait(for: item.put("first", at: a))
        wait(until: "a hint is stored") { a.disk.hints.keys.contains { $0.target == MemberIndex(c.index) } }
        c.disk.syncMicroseconds = 1_000_000...1_000_001
        // The test cuts the network between nodes B and C, so that C can get the write that it missed only from the
        // hint that node A has stored.
        cut(c, from: b)
        c.start()
        wait(until: "the hint has reached its target") { c.store?.isWriting(item.subject.key) ?? false }
        // The test cuts the network from node A to node C, but not from C to A. So C can still acknowledge the hint
        // that it has just received from A, while every new message from A to C fails at once.
        network.cut(from: a.index, to: c.index)
        network.conditions.breakPercent = 100
        wait(for: item.put("second", at: a, .eventual))
        wait(until: "the newer hint is stored") {
            a.disk.hints.contains { $0.target == MemberIndex(c.index) && $1.write.item.value == Array("second".utf8) }
        }
        network.conditions.breakPercent = 0
        wait(until: "the first write is on the disk of C") { item.stored(on: c) != nil }
        run(milliseconds: 1_000)
    }
}
