/// The availability of a partition, by the number of its replicas that one node sees alive.
package enum PartitionState: String, CaseIterable, Sendable {
    /// All replicas of the partition are alive.
    case ok
    /// Some replicas of the partition are not alive, but enough are for both read and write quorums.
    case underReplicated = "under_replicated"
    /// Too few replicas of the partition are alive for the quorum of strong reads or of strong writes.
    case unavailable

    init(_ replicas: PartitionReplicas, isAlive: (MemberIndex) -> Bool) {
        if replicas.members.allSatisfy(isAlive) {
            self = .ok
        } else {
            let isAvailable = replicas.isQuorum(.read, where: isAlive) && replicas.isQuorum(.write, where: isAlive)
            self = isAvailable ? .underReplicated : .unavailable
        }
    }
}

extension ClusterNode {
    /// The number of partitions in each state, as this node sees them: all replicas alive, only enough for the quorums,
    /// or too few. Empty until the cluster is bootstrapped. A replica that is recovering from a lost disk does not
    /// count as alive, because it does not count in read quorums.
    package var partitionStates: [PartitionState: Int] {
        guard let roster = active?.roster else { return [:] }
        var states: [PartitionState: Int] = [:]
        for partition in roster.record.partitionIDs {
            let state = PartitionState(roster.replicas(of: partition)) { roster.liveness(of: $0) == .alive }
            states[state, default: 0] += 1
        }
        return states
    }
}
