internal import Cluster

/// A member that is missing from quorums now, because it does not answer or is catching up after a loss of data. Error
/// answers name it, because the coordinator perhaps sent nothing to it, and then no failed request shows that it is
/// missing.
struct MissingMember {
    let nodeID: NodeID
    let reason: String
}

extension ClusterNode {
    /// The members that are not alive or are catching up after a loss of data. The error answer to an operation without
    /// a quorum lists them, whether or not they hold the item of the request.
    var missingMembers: [MissingMember] {
        members.compactMap { member in
            guard member.isRecovering || !member.isSelf && member.state != .alive else { return nil }
            return MissingMember(nodeID: member.nodeID, reason: "\(member.word), \(member.silence)")
        }
    }
}

extension MemberStatus {
    fileprivate var silence: String {
        if isRecovering && state != .dead { return "does not vote until it is in sync" }
        guard let silentMilliseconds else { return "no answer since this node started" }
        if silentMilliseconds < 1_000 { return "no answer for \(silentMilliseconds) ms" }
        return "no answer for \(silentMilliseconds / 1_000) s"
    }
}

extension [MissingMember] {
    /// The most missing members that an error sentence lists by name. The sentence gives the number of the others.
    private static var named: Int { 8 }

    /// Returns the causes of a failed operation as text in brackets, to be added to the error's sentence; empty if no
    /// cause is known. First comes `last`, which describes the last failed requests to replicas, then the members that
    /// are not alive or are catching up after a loss of data, except those that `last` names already.
    func causes(last: String?) -> String {
        var last = last
        var missing = self
        // The error text for a missed quorum names each member once. The reason "dead" is dropped, because the list of
        // missing members has a more detailed one.
        if missing.contains(where: { last == "\($0.nodeID): dead" }) { last = nil }
        if let last { missing.removeAll { last.contains("\($0.nodeID): ") } }
        var causes = [last].compactMap(\.self) + missing.prefix(Self.named).map { "\($0.nodeID): \($0.reason)" }
        if missing.count > Self.named { causes.append("\(missing.count - Self.named) more members") }
        return causes.isEmpty ? "" : " (\(causes.joined(separator: "; ")))"
    }
}
