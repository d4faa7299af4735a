internal import Base
internal import Document

/// One thing that is wrong with a cluster, with its effect on clients and its remedy.
struct Finding: Sendable {
    enum Severity: String, CaseIterable {
        case critical, warning
        /// Nothing is wrong now, so it leaves the verdict alone.
        case notice
    }

    /// Names the kind of finding for programs.
    let code: String
    let severity: Severity
    /// The member that it is about; nil for the whole cluster.
    let node: String?
    let summary: String
    let impact: String
    let advice: String

    func writeMembers(to json: inout JSONWriter) {
        json.member("code", code)
        json.member("severity", severity.rawValue)
        if let node { json.member("node_id", node) }
        json.member("summary", summary)
        json.member("impact", impact)
        json.member("advice", advice)
    }
}

extension Finding {
    init(_ severity: Severity, _ code: String, at node: NodeID?, _ summary: String, impact: String, advice: String) {
        self.init(
            code: code, severity: severity, node: node?.description, summary: summary, impact: impact, advice: advice)
    }

    /// Reads a finding of another member. A severity of a later version counts as a warning.
    init(json: ArraySlice<UInt8>) {
        let members = JSONMembers(json)
        let text = { (name: String) in members[name].flatMap(jsonString) }
        self.init(
            code: text("code") ?? "", severity: text("severity").flatMap(Severity.init) ?? .warning,
            node: text("node_id"), summary: text("summary") ?? "", impact: text("impact") ?? "",
            advice: text("advice") ?? "")
    }
}
