/// The reasons why replicas failed an operation, for its error text. Each replica that answered with a failure is
/// named, and of those that did not answer only the last one. [Otherwise: one replica answers that its row is damaged,
/// and a healthy one is down: the error names only the healthy one.]
struct ReplicaFailures {
    private var answers: [String] = []
    private var silence: String?

    /// The failures of the replicas as one text; nil if there were none.
    var text: String? {
        let all = answers + [silence].compactMap(\.self)
        return all.isEmpty ? nil : all.joined(separator: "; ")
    }

    /// Adds the failure that a replica has answered to the reasons why the operation failed.
    mutating func add(answer: String) {
        if !answers.contains(answer) { answers.append(answer) }
    }

    /// Adds the failure of a replica that did not answer to the reasons why the operation failed. Only the last one is
    /// kept.
    mutating func add(silence: String) { self.silence = silence }

    /// Adds the reason why a call to a replica had no result: the call failed, or the answer is of another kind than
    /// expected. `explain` adds the name of the replica to the reason.
    mutating func add(_ result: Result<PeerAnswer, PeerFailure>, explain: (String) -> String) {
        switch result {
        case .success(let answer): add(answer: explain(answer.explanation))
        case .failure(let failure): add(silence: explain(failure.description))
        }
    }
}
