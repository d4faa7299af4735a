internal import Cluster

// Scripted runs of the simulation in which a client sends the request for one conditional write to two nodes, because
// it gets no answer in time. The write must take effect only once.
extension ScriptedRun {
    func waitForConditionalWrites() {
        wait(until: "the cluster can make conditional writes") {
            nodes.allSatisfy { $0.member?.conditionalWriteProblem == nil }
        }
    }

    /// Tests that a repeated request for a conditional write takes effect only once. [Otherwise: an increment takes
    /// effect, but its answer is lost. The client repeats it at another node, which adds once more.]
    func repeatRequest() {
        waitForConditionalWrites()
        wait(for: item.append("a", at: nodes[0]))
        wait(for: item.append("b", at: nodes[1]))
        wait(for: item.appendAlso("a", at: nodes[2]))
        wait(for: item.get(at: nodes[1]))
    }

    /// Tests that a node refuses a conditional write that has waited so long that a duplicate could go undetected. An
    /// item stores the ids of its latest changes only. [Otherwise: a frozen node gets an increment. The client retries
    /// at another node, with success. Many later changes push the increment's id out of the item. The frozen node
    /// resumes and applies the increment a second time.]
    func readRequestLate() {
        item.leavesReceipts = false
        waitForConditionalWrites()
        guard let process = nodes[2].process else { return }
        process.freeze()
        let late = item.appendAlso("late", at: nodes[2])
        wait(for: item.append("late", at: nodes[0]))
        run(milliseconds: 1_500)
        for number in 0...Lineage.maximumSteps { wait(for: item.append("\(number)", at: nodes[number % 2])) }
        process.thaw()
        wait(for: late)
        wait(for: item.get(at: nodes[1]))
    }
}
