/// Tells whether all members can take part in conditional writes. Members that run an earlier version of the program
/// cannot: they would count a write as acknowledged that a newer conditional write has skipped. So each member reports
/// to all others that it can take part, and no node makes conditional writes before all members have done so.
///
/// A member cannot lose the ability and keep its disk, because earlier versions of the program refuse to open the data
/// directory.
final class FenceSupport {
    enum Problem {
        /// Conditional writes are impossible until a member is started with other settings: it does not sync every
        /// write to its disk.
        case permanent(String)
        /// Conditional writes are impossible for now: a member has not reported yet that it can take part in them.
        case temporary(String)

        var text: String {
            switch self {
            case .permanent(let text), .temporary(let text): text
            }
        }
    }

    private static let intervalMilliseconds: UInt64 = 1_000
    /// The number that a member publishes to the others if its version of the program has conditional writes, but it
    /// does not sync every write to its disk, so that it cannot take part in them.
    private static let withoutSync: UInt64 = 0

    private let roster: any Roster
    private let settings: MemberSettings
    private let clock: any TimeSource
    private let published: PublishedNumber
    private var nextAt: UInt64 = 0

    init(_ roster: any Roster, _ dependencies: MemberDependencies) {
        self.roster = roster
        settings = dependencies.settings
        clock = dependencies.clock
        published = PublishedNumber("conditional-writes", tables: dependencies.tables)
    }

    /// Publishes to the other members whether this node can take part in conditional writes. Does nothing if the
    /// cluster has only one member.
    func tick() {
        guard roster.record.memberIndexes.count > 1, let own = roster.selfIndex else { return }
        let now = clock.monotonicMilliseconds
        guard now >= nextAt else { return }
        nextAt = now + Self.intervalMilliseconds
        published.publish(
            settings.syncsEveryWrite ? Self.mark(of: roster.storeID(of: own)) : Self.withoutSync, of: settings.nodeID)
    }

    /// The number by which a member tells the others that it can take part in conditional writes. It is derived from
    /// the store id. So if the member starts again with an empty data directory and an earlier version of the program,
    /// which has no conditional writes, the number no longer matches its store id.
    static func mark(of store: StoreID) -> UInt64 { store.low & PublishedNumber.maximum | 1 }

    /// Why the cluster cannot make conditional writes now; nil if it can.
    ///
    /// Each member reports in its heartbeats whether it can take part in conditional writes. For a node that is joining
    /// the cluster, conditional writes do not wait until this report has arrived, because every version of the program
    /// that can join a running cluster supports them. Only the end of the change of the members waits for it.
    var problem: Problem? {
        // Conditional writes need the support of all members only to exclude concurrent writes of other nodes. A node
        // that is alone can always make them.
        guard roster.record.memberIndexes.count > 1 else { return nil }
        guard settings.syncsEveryWrite else { return Self.problemWithoutSync(settings.nodeID) }
        if let problem = problem(of: roster.record.current.members) { return problem }
        return if case .permanent(let text)? = problemOfJoiningNodes { .permanent(text) } else { nil }
    }

    /// A sentence about a node that is joining the cluster and has not reported yet whether it can take part in
    /// conditional writes; nil if there is no such node. Until it has, the change of the members does not end.
    var missingReport: String? {
        if case .temporary(let text)? = problemOfJoiningNodes { text } else { nil }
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
                let text = "\(member.nodeID) has not reported that it knows conditional writes; upgrade or start it"
                return .temporary(text)
            }
        }
        return nil
    }

    private static func problemWithoutSync(_ node: NodeID) -> Problem {
        .permanent("\(node) runs with --sync interval, and conditional writes need every write synced")
    }

    /// Whether the member runs a version of the program that has conditional writes, so that it can be asked about
    /// unfinished ones.
    func isKnown(of member: MemberIndex) -> Bool { published[roster.record.members[member].nodeID] != nil }
}
