internal import Cluster

extension WalkScript {
    func playSnapshots() {
        createTable()
        compareSnapshot(at: base.a)
        // Most partitions are empty, and one has many rows.
        write((0..<3).map { Self.key($0) } + (0..<30).map { Self.key(3, sortedAt: $0) })
        for node in run.nodes { compareSnapshot(at: node) }
        countAskedMembers()
        write((4..<300).map { Self.key($0) })
        write(stride(from: 4, to: 300, by: 3).map { Self.key($0) }, deletes: true)
        compareSnapshot(at: base.b)
        loseSourceBesideStaleOne()
    }

    /// Former replicas still hold rows, and future ones have none yet.
    func playSnapshotsInChange() {
        createTable()
        write((0..<300).map { Self.key($0) })
        guard let leaving = run.nodes.last, let before = takeSnapshot(at: base.a) else { return }
        run.network.holds = \.isComparison
        run.begin(.remove(leaving.id), at: base.b)
        run.wait(until: "all members use the record") { run.nodes.allSatisfy { $0.member?.record?.next != nil } }
        run.run(milliseconds: 500)
        guard let during = takeSnapshot(at: base.b) else { return }
        compareSnapshot(at: leaving)
        run.network.holds = nil
        run.wait(until: "the member has left") { leaving.member?.hasLeft == true }
        run.run(milliseconds: 500)
        compare(before, at: base.a)
        compare(during, at: base.b)
        write(stride(from: 0, to: 300, by: 2).map { Self.key($0) }, deletes: true)
        compareSnapshot(at: base.c)
    }

    /// A page within one partition asks its replicas, but the others still keep their snapshots.
    private func countAskedMembers() {
        guard let snapshot = takeSnapshot(at: base.a) else { return }
        let cursor = Self.key(3)
        var asked: Set<Int> = []
        run.network.holds = { message in
            if message.calls.contains(where: { if case .snapshot = $0 { true } else { false } }) {
                asked.insert(message.to)
            }
            return false
        }
        func countAsked() -> Int {
            asked = []
            _ = page(of: snapshot, after: cursor, at: base.a)
            return asked.count
        }
        _ = countAsked()
        base.expect(countAsked() <= 3, otherwise: "a page of a snapshot asks members that hold none of its rows")
        run.run(milliseconds: 1_100)
        base.expect(countAsked() == run.nodes.count - 1, otherwise: "the snapshot of a member is left to expire")
        run.network.holds = nil
        base.a.process?.enqueue(snapshot.end)
    }

    /// C misses writes, and B fails after the snapshot is taken. So only the third replica has some of these writes.
    private func loseSourceBesideStaleOne() {
        for other in run.others(than: base.c) { run.cut(base.c, from: other) }
        write((0..<200).map { Self.key($0) })
        write((200..<300).map { Self.key($0) }, deletes: true)
        run.network.holds = \.isComparison
        base.reconnect()
        guard let snapshot = takeSnapshot(at: base.a) else { return }
        base.b.kill()
        compare(snapshot, at: base.a)
        base.b.start()
        run.run(milliseconds: 1_000)
    }

    private func compareSnapshot(at node: SimulatedNode) {
        if let snapshot = takeSnapshot(at: node) { compare(snapshot, at: node) }
    }

    private func compare(_ snapshot: ClusterSnapshot, at node: SimulatedNode) {
        var entries: [Page.Entry] = []
        var cursor: ItemKey?
        repeat {
            guard let page = page(of: snapshot, after: cursor, at: node) else { return }
            entries += page.entries
            base.expect(page.next.map { ItemKey(ofAnyForm: $0.bytes) != nil } ?? true, otherwise: "a cursor is no key")
            cursor = page.next
        } while cursor != nil
        node.process?.enqueue(snapshot.end)
        base.expect(entries.map(\.key) == model.keys.sorted(), otherwise: "the keys of a snapshot are not the model's")
        base.expect(entries.allSatisfy { model[$0.key] == $0.item.value }, otherwise: "a snapshot has an old value")
    }

    private func takeSnapshot(at node: SimulatedNode) -> ClusterSnapshot? {
        let result = base.ask(node) { coordinator, _, completion in coordinator.takeSnapshot(completion: completion) }
        let snapshot = try? result?.get()
        base.expect(snapshot?.missing.isEmpty == true, otherwise: "a snapshot lacks a member")
        return snapshot
    }

    private func page(of snapshot: ClusterSnapshot, after cursor: ItemKey?, at node: SimulatedNode) -> Page? {
        let result = base.ask(node) { snapshot.page(of: $1, after: cursor?.bytes, completion: $2) }
        let page = try? result?.get()
        base.expect(page != nil, otherwise: "a page of a snapshot has failed: \(result as Any)")
        return page
    }
}
