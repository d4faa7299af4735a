// The ways out that a refused or waiting change of the members names.
extension MemberRoster {
    /// Returns what an operator can do about a member that does not answer.
    package func advice(onDead member: MemberIndex) -> String {
        guard record.current.members.contains(member) else {
            return "start it again, or undo the change if it has failed for good: `hedgehogctl cancel-change`"
        }
        let others = record.current.members.filter { $0 != member }
        if others.contains(where: { [.dead, .suspect].contains(liveness(of: $0)) }) {
            return "start it again, because only one failed member at a time can be removed; "
                + ChangeRefusal.rescueAdvice
        }
        if others.count < 2 { return "start it again; \(ChangeRefusal.rescueAdvice)" }
        if let advice = successionAdvice(member) { return "start it again, or if it has failed for good, \(advice)" }
        return "start it again, or remove it if it has failed for good: "
            + "`hedgehogctl remove-node \(nodeID(of: member))`"
    }

    /// Names the command that lets the joining node replace a failed member; nil if no live node is joining.
    package func successionAdvice(_ failed: MemberIndex) -> String? {
        record.joiningMembers.first { liveness(of: $0) != .dead }.map(nodeID).map {
            "let \($0) take its place: `hedgehogctl add-node \($0) --replace \(nodeID(of: failed))`"
        }
    }
}
