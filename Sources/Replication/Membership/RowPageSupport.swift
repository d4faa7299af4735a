/// Tells which members answer requests for row pages. Earlier program versions refuse the whole message that contains
/// such a request, so it is sent only to a member that has announced its support.
package final class RowPageSupport: BackgroundTask {
    private let roster: any Roster
    private let nodeID: NodeID
    private let clock: any TimeSource
    private let published: PublishedNumber
    private var nextAt: UInt64 = 0

    package init(_ roster: any Roster, _ dependencies: MemberDependencies) {
        self.roster = roster
        nodeID = dependencies.settings.nodeID
        clock = dependencies.clock
        published = PublishedNumber("row-pages", tables: dependencies.tables)
    }

    /// Announces this node's support to the other members, if there are any. Like the announcement of conditional
    /// writes, it is valid for the present disk only.
    package func tick() {
        guard roster.record.memberIndexes.count > 1, let own = roster.selfIndex else { return }
        let now = clock.monotonicMilliseconds
        guard now >= nextAt else { return }
        nextAt = now + MembershipLimits.publishMilliseconds
        published.publish(FenceSupport.mark(of: roster.storeID(of: own)), of: nodeID)
    }

    package func isAnnounced(by member: MemberIndex) -> Bool {
        published[roster.record.members[member].nodeID] == FenceSupport.mark(of: roster.storeID(of: member))
    }
}
