/// The operation timeouts of all members. A node that recovers a lost disk waits until the operations of all members
/// have ended. Each member sets its own timeout, so the node waits for the longest one. [Otherwise: B has a timeout of
/// a minute and A one of half a second. A loses its disk, waits by its own timeout, and votes while B still counts an
/// acknowledgement of the lost disk.]
///
/// Heartbeats do not name the timeout. A member publishes it in the table catalog if it is not the default.
final class OperationTimeouts {
    private static let retryMilliseconds: UInt64 = 1_000

    private let roster: any Roster
    private let published: PublishedNumber
    private let clock: any TimeSource
    private let settings: MemberSettings
    private var nextAt: UInt64 = 0

    init(_ roster: any Roster, _ dependencies: MemberDependencies) {
        self.roster = roster
        published = PublishedNumber("operation-timeout", tables: dependencies.tables)
        clock = dependencies.clock
        settings = dependencies.settings
    }

    /// Publishes this node's operation timeout if the other members assume another one: the default, or the one that
    /// this node published before.
    func tick() {
        let now = clock.monotonicMilliseconds
        guard now >= nextAt else { return }
        nextAt = now + Self.retryMilliseconds
        let timeout = settings.operationTimeoutMilliseconds
        let known = published[settings.nodeID] ?? settings.usualOperationTimeoutMilliseconds
        if timeout != known { published.publish(timeout, of: settings.nodeID) }
    }

    /// The longest time that an operation which runs on any member now may still take, in milliseconds.
    var allEndMilliseconds: UInt64 {
        let own = settings.operationTimeoutMilliseconds
        if PlantedFault.recoveryWaitsOwnFlag.isPlanted { return own + settings.replicaTimeoutMilliseconds }
        let others = roster.record.nodeIDs.map { published[$0] ?? settings.usualOperationTimeoutMilliseconds }
        return max(own, others.max() ?? 0) + settings.replicaTimeoutMilliseconds
    }
}
