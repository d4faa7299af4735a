/// The operation timeouts of all members, which each member sets for itself.
///
/// A node that has lost its disk must not count in quorums until all operations that the old disk acknowledged have
/// ended. So it waits for the longest timeout of any member. [Otherwise: A waits only for its own timeout of half a
/// second, while B, with a timeout of a minute, still counts an acknowledgement of A's lost disk.]
///
/// Heartbeats have no field for the timeout. A member publishes it in the table catalog if it is not the default.
package final class OperationTimeouts: BackgroundTask {
    private let roster: any Roster
    private let published: PublishedNumber
    private let clock: any TimeSource
    private let settings: MemberSettings
    private var nextAt: UInt64 = 0

    package init(_ roster: any Roster, _ dependencies: MemberDependencies) {
        self.roster = roster
        published = PublishedNumber("operation-timeout", tables: dependencies.tables)
        clock = dependencies.clock
        settings = dependencies.settings
    }

    /// Publishes this node's operation timeout if it differs from the value that the other members assume. They assume
    /// the last published value, or the default if none was published.
    package func tick() {
        let now = clock.monotonicMilliseconds
        guard now >= nextAt else { return }
        nextAt = now + MembershipLimits.publishMilliseconds
        let timeout = settings.operationTimeoutMilliseconds
        let known = published[settings.nodeID] ?? settings.usualOperationTimeoutMilliseconds
        if timeout != known { published.publish(timeout, of: settings.nodeID) }
    }

    /// How many milliseconds to wait until every operation now running on any member has ended or timed out.
    var allEndMilliseconds: UInt64 {
        let own = settings.operationTimeoutMilliseconds
        if PlantedFault.recoveryWaitsOwnFlag.isPlanted { return own + settings.replicaTimeoutMilliseconds }
        let others = roster.record.nodeIDs.map { published[$0] ?? settings.usualOperationTimeoutMilliseconds }
        return max(own, others.max() ?? 0) + settings.replicaTimeoutMilliseconds
    }
}
