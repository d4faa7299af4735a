internal import Base
internal import Model

/// The answers of the other members to one question.
struct MemberReports: Sendable {
    /// JSON objects.
    var bodies: [[UInt8]] = []
    /// The members that gave no report.
    var silent: [(nodeID: NodeID, reason: String)] = []
    /// Those of them that gave no answer at all.
    var unreachable: [NodeID] = []

    func writeSilent(to json: inout JSONWriter) {
        json.array("silent", silent) { json, member in
            json.object {
                $0.member("node_id", member.nodeID.description)
                $0.member("reason", member.reason)
            }
        }
    }
}
