/// The kinds of quorum: which replicas of a partition must have answered, depending on what an operation needs.
enum Quorum {
    /// One replica: enough to acknowledge an eventual write.
    case eventual
    /// One replica that serves reads. An eventual write asks it for its version of the key, and then chooses a higher
    /// one.
    case anyReader
    /// R replicas. Every read quorum shares a replica with every write quorum.
    case read
    /// W replicas. Two write quorums share a replica.
    case write
    /// Q replicas: R, a majority or N - W + 1, whichever is most. So many must promise to refuse older writes before a
    /// conditional write is computed. Such a fence quorum shares a replica with every write quorum and with every other
    /// fence quorum.
    case fence
    /// The replicas from which another replica can recover lost data: each acknowledged write that it may have lost is
    /// on at least one of them, and so is each promise to refuse older writes (fence) that it may have forgotten.
    case recovery
    /// So many replicas that every write quorum contains at least one of them.
    case everyWrite
}

/// The replicas of one partition, and the answer to the question whether some of them are a quorum. All counting of
/// replicas is done here.
///
/// While the members of the cluster change, a partition has two preference lists: the current one, and that of the next
/// members. Writes go to the replicas of both, and a quorum must be one in each list. A replica in both counts in both.
struct PartitionReplicas: Sendable {
    /// The members that are sent writes: the preference list of the partition, the primary first, and during a change
    /// those that will hold the partition after it.
    let members: [MemberIndex]
    private let current: [MemberIndex]
    private let quorums: Quorums
    private let next: [MemberIndex]
    /// N, R and W after the change of the members that is under way; nil while there is none.
    private let nextQuorums: Quorums?

    init(members: [MemberIndex], quorums: Quorums) {
        (self.members, current, self.quorums) = (members, members, quorums)
        (next, nextQuorums) = ([], nil)
    }

    /// Describes which members hold a partition during a change of the members: `current` now, and `next` after it.
    init(current: [MemberIndex], quorums: Quorums, next: [MemberIndex], nextQuorums: Quorums) {
        members = current + next.filter { !current.contains($0) }
        self.current = current
        self.quorums = quorums
        self.next = next
        self.nextQuorums = nextQuorums
    }

    /// Whether a member's replica may answer reads alone. A replica that is new in this partition may not: it does not
    /// hold all items yet.
    func serves(_ member: MemberIndex) -> Bool { current.contains(member) }

    /// Whether the replicas for which `isCounted` is true are a quorum of the given kind.
    func isQuorum(_ quorum: Quorum, where isCounted: (MemberIndex) -> Bool) -> Bool {
        let size = quorums.size(of: quorum)
        guard size > 0, current.count(where: isCounted) >= size else { return false }
        guard let nextQuorums, quorum != .recovery, quorum != .anyReader else { return true }
        if PlantedFault.quorumOfOldMembers.isPlanted { return true }
        return next.count(where: isCounted) >= nextQuorums.size(of: quorum)
    }

    /// The number of replicas in the quorum, for error texts and traces.
    func size(of quorum: Quorum) -> Int { quorums.size(of: quorum) }
}

extension Quorums {
    /// The number of replicas in a quorum of the given kind. It is 0 for the recovery of a key's only replica, because
    /// no other replica has its data.
    func size(of quorum: Quorum) -> Int {
        switch quorum {
        case .eventual, .anyReader: 1
        case .read: read
        case .write: write
        case .recovery: min(size(of: .fence), replicas - 1)
        case .fence: max(read, size(of: .everyWrite), replicas / 2 + 1)
        case .everyWrite: replicas - write + 1
        }
    }
}

extension Roster {
    /// Whether this node holds a replica of the key, or will hold one when the change of the members that is under way
    /// has ended.
    func holds(_ place: RowPlace) -> Bool {
        let partition = KeyPlace(key: place.key, partitions: record.partitions).partition
        return selfIndex.map { replicas(of: partition).members.contains($0) } ?? false
    }

    func replicas(of partition: PartitionID) -> PartitionReplicas {
        let current = preferenceList(partition: partition)
        guard let next = record.next, let list = nextPreferenceList(partition: partition) else {
            return PartitionReplicas(members: current, quorums: record.quorums)
        }
        return PartitionReplicas(
            current: current, quorums: record.quorums, next: list, nextQuorums: next.quorums)
    }
}
