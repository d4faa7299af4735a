internal import Cluster

// Scripted runs in which a member that has missed writes serves eventual reads.
extension ScriptedRun {
    /// A member is cut off during a write. When it returns, the repairs are held back. Its reads must find the write
    /// that it has missed, and also its own write, which no other replica has. Alone, it still answers.
    func readAtReturningMember() {
        let (a, b, c) = (nodes[0], nodes[1], nodes[2])
        putEverywhere("old", item)
        putEverywhere("old", otherItem)
        wait(until: "no member is behind") { nodes.allSatisfy { $0.member?.arrears(of: $0.id) == nil } }
        cut(c, from: a, b)
        wait(for: item.put("new", at: a))
        // A member that has taken its peers for dead also doubts its rows without their hints.
        run(milliseconds: 1_400)
        network.holds = { $0.isPut || $0.isComparison }
        network.reconnectAll()
        wait(until: "the member hears from its peers") { c.member?.members.allSatisfy { $0.state == .alive } == true }
        expectEventually("new", item, at: c, "a replica that is behind has answered alone")
        wait(for: otherItem.put("own", at: c, .eventual))
        expectEventually("own", otherItem, at: c, "a client does not read its own write")
        cut(c, from: a, b)
        expectEventually("old", item, at: c, "a member that is alone does not answer")
        network.reconnectAll()
        network.holds = nil
        network.release()
        wait(until: "the member has caught up") { nodes.allSatisfy { $0.member?.arrears(of: c.id) == nil } }
    }

    private func expectEventually(_ value: String, _ item: ScriptedRequests, at node: SimulatedNode, _ failure: String)
    {
        var answer: Coordinator.ReadAnswer?
        node.process?.enqueue {
            let subject = item.subject
            let prompt = node.member?.coordinator.get(subject.key, in: subject.table, .eventual, trace: .none) {
                answer = $0
            }
            if let prompt { answer = prompt }
        }
        wait(until: "an eventual read is answered") { answer != nil }
        guard case .found(let found)? = answer, found.value == Array(value.utf8) else { return checker.fail(failure) }
    }
}
