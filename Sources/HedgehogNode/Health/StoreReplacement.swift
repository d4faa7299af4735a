internal import Cluster
internal import Reactor
internal import Storage

// Decides when a node replaces a store that is damaged beyond repair by an empty one, which it then fills from the
// other replicas as after the loss of its disk.

extension NodeConfiguration {
    var quarantine: Quarantine { Quarantine(directory: dataDirectory) }

    /// Whether the node may replace a damaged store by an empty one. Its settings alone must then tell it its id and
    /// where the other nodes are.
    var mayReplaceStore: Bool { isNodeIDGiven && !cluster.seeds.isEmpty && quarantine.isPossible }
}

extension NodeServices {
    private static let heartbeatsPerTurn: UInt64 = 4

    /// Whether this running node should replace its damaged store now. All other members must be intact. The members
    /// take turns by the clock, some heartbeats apart. [Otherwise: two nodes give up their stores at the same moment,
    /// with a write that only they hold.]
    var isStoreReplacementDue: Bool {
        guard store.gauges.isBeyondRepair, member.record?.change == nil else { return false }
        let members = member.members
        guard members.allSatisfy({ $0.state == .alive && !$0.isRecovering }),
            let position = members.firstIndex(where: \.isSelf)
        else { return false }
        let now = UInt64(clamping: Int64(EventLoop.wallMilliseconds()) - member.clusterTime.wallClockAheadMilliseconds)
        let heartbeat = now / configuration.cluster.heartbeatIntervalMilliseconds
        return heartbeat % (UInt64(members.count) * Self.heartbeatsPerTurn) == UInt64(position) * Self.heartbeatsPerTurn
            && configuration.mayReplaceStore
    }

    /// A sentence for the operator if the store is damaged beyond repair; otherwise nil.
    var storeReplacementAdvice: String? {
        guard store.gauges.isBeyondRepair else { return nil }
        return "the store is damaged beyond repair; " + (configuration.mayReplaceStore
            ? "this node replaces it as soon as all other members are intact"
            : DiskAdvice.replaceDirectory(configuration.dataDirectory))
    }
}
