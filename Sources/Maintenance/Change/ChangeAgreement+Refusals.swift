extension ChangeAgreement {
    /// A change does not fit the cluster record.
    struct Refusal: Error {
        let text: String
        let reason: ErrorReason?

        init(_ text: String, reason: ErrorReason? = nil) {
            self.text = text
            self.reason = reason
        }
    }
}

// Refusals of a change that end when the members have exchanged a few more heartbeats.
extension PeerAnswer {
    static let notProposer: PeerAnswer = .refused("the members are just changing; try again", reason: .proposerChanging)
    static let diskUnconfirmed: PeerAnswer = .refused(
        "not sure yet that its disk was not rolled back", reason: .memberNotVoting)

    static func notDead(_ name: NodeID) -> PeerAnswer {
        .refused(
            "\(name) has answered it recently: stop \(name), or try again in some seconds", reason: .memberNotDead)
    }
}
