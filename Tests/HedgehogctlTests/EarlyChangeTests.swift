import Testing

@testable import Control
@testable import hedgehogctl

/// Tests which refusals of a change of the members are repeated with --wait.
@Suite struct EarlyChangeTests {
    private let addition = MemberMove(join: ["d"])
    private let removal = MemberMove(leave: ["c"])

    private func refusal(_ text: String, code: String, outcome: String = "none") -> ControlFailure {
        let body = #"{"error":"\#(text)","code":"\#(code)","outcome":"\#(outcome)"}"#
        return .refused(ServerRefusal(status: code == "wrong_state" ? 409 : 503, body: Array(body.utf8)))
    }

    @Test("Every change waits for members that have not heard of the bootstrap or of a death")
    func news() {
        for move in [addition, removal] {
            #expect(move.isEarly(refusal("the cluster is not bootstrapped on b yet", code: "member_unavailable")))
            #expect(move.isEarly(refusal("b: c has answered it recently", code: "wrong_state")))
            #expect(!move.isEarly(refusal("d is a member already", code: "wrong_state")))
        }
    }

    @Test("Only a change in which nobody leaves waits for a silent member, and only if it had no effect")
    func silence() {
        #expect(addition.isEarly(refusal("c: unreachable", code: "member_unavailable")))
        #expect(!removal.isEarly(refusal("c: unreachable", code: "member_unavailable")))
        #expect(!addition.isEarly(refusal("a does not answer", code: "member_unavailable", outcome: "unknown")))
    }
}
