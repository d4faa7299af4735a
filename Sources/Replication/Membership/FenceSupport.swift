/// Tells whether all members support conditional writes. No node makes one before every member has announced its
/// support. A member with an earlier program version could report a put as successful although a concurrent conditional
/// write overwrites that put without having read it.
///
/// An announcement stays valid as long as the member keeps its disk. The member cannot be downgraded, because earlier
/// program versions refuse to open its data directory.
package final class FenceSupport: BackgroundTask {
    package enum Problem {
        /// A member is configured not to sync every write to its disk. Conditional writes require that sync, so they
        /// are impossible until the member is restarted with the sync option `always`.
        case permanent(String)
        /// Conditional writes are impossible for now: a member has not reported yet that it can take part in them.
        case temporary(String)

        package var text: String {
            switch self {
            case .permanent(let text), .temporary(let text): text
            }
        }
    }

    /// Each member publishes a number that tells its peers whether it supports conditional writes. This value means
    /// that it does not, because it is configured not to sync every write to its disk.
    private static let withoutSync: UInt64 = 0

    private let roster: any Roster
    private let settings: MemberSettings
    private let clock: any TimeSource
    private let published: PublishedNumber
    private var nextAt: UInt64 = 0

    package init(_ roster: any Roster, _ dependencies: MemberDependencies) {
        self.roster = roster
        settings = dependencies.settings
        clock = dependencies.clock
        published = PublishedNumber("conditional-writes", tables: dependencies.tables)
    }

    /// Publishes to the other members whether this node can take part in conditional writes. Does nothing if the
    /// cluster has only one member.
    package func tick() {
        guard roster.record.memberIndexes.count > 1, let own = roster.selfIndex else { return }
        let now = clock.monotonicMilliseconds
        guard now >= nextAt else { return }
        nextAt = now + MembershipLimits.publishMilliseconds
        published.publish(
            settings.syncsEveryWrite ? Self.mark(of: roster.storeID(of: own)) : Self.withoutSync, of: settings.nodeID)
    }

    /// The value by which a member announces that it supports conditional writes. It is derived from the id of the
    /// member's data directory. So the announcement becomes invalid if the member restarts with an empty directory,
    /// perhaps with an earlier program version that lacks the support.
    package static func mark(of store: StoreID) -> UInt64 { store.low & PublishedNumber.maximum | 1 }

    /// Why the cluster cannot make conditional writes now; nil if it can.
    ///
    /// Each member must have reported in a heartbeat that it supports conditional writes. A joining node is assumed to
    /// support them until its report arrives, because every release that can join a running cluster does. The join
    /// itself does not complete without the report.
    package var problem: Problem? {
        // A cluster of one node can always make conditional writes. The checks below concern only the protocol that
        // keeps other nodes from writing the same key at the same time.
        guard roster.record.memberIndexes.count > 1 else { return nil }
        guard settings.syncsEveryWrite else { return Self.problemWithoutSync(settings.nodeID) }
        if let problem = problem(of: roster.record.current.members) { return problem }
        return if case .permanent(let text)? = problemOfJoiningNodes { .permanent(text) } else { nil }
    }

    /// A message for operators while a joining node has not yet reported whether it supports conditional
    /// writes; nil otherwise. The membership change cannot finish without that report.
    package var missingReport: String? {
        guard case .temporary? = problemOfJoiningNodes else { return nil }
        return "the joining node has not reported yet that it knows conditional writes"
    }

    private var problemOfJoiningNodes: Problem? {
        guard let next = roster.record.next else { return nil }
        return problem(of: next.members.filter { !roster.record.current.members.contains($0) })
    }

    private func problem(of members: [MemberIndex]) -> Problem? {
        for index in members where index != roster.selfIndex && index != roster.record.failedMember {
            let member = roster.record.members[index]
            let number = published[member.nodeID]
            if number == Self.withoutSync { return Self.problemWithoutSync(member.nodeID) }
            guard number == Self.mark(of: roster.storeID(of: index)) else {
                return .temporary(
                    "\(member.nodeID) has not reported yet that it knows conditional writes; if this lasts, start or "
                        + "upgrade it")
            }
        }
        return nil
    }

    private static func problemWithoutSync(_ node: NodeID) -> Problem {
        .permanent("\(node) runs with --sync interval, and conditional writes need every write synced")
    }

    /// Whether the member is known to run a release that supports conditional writes. Only such a member can be asked
    /// whether it has conditional writes pending.
    package func isKnown(of member: MemberIndex) -> Bool { published[roster.record.members[member].nodeID] != nil }
}
