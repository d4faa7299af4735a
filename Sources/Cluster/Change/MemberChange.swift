/// A change of the cluster's members that an operator requests.
package enum MemberChange: Equatable, Sendable {
    /// Adds a node that was started to join this cluster.
    case add(NodeID)
    /// Removes a member. If it is dead, the others copy its items from each other.
    case remove(NodeID)
    /// Adds a node that was started to join this cluster, in place of a member that is removed.
    case replace(NodeID, with: NodeID)
    /// Ends the change that is under way without its effect: members that were joining are removed again, and members
    /// that were leaving stay.
    case cancel

    /// The node that the change adds; nil if it adds none.
    var added: NodeID? {
        switch self {
        case .add(let node), .replace(_, with: let node): node
        case .remove, .cancel: nil
        }
    }

    /// The member that the change removes; nil if it removes none.
    var removed: NodeID? {
        switch self {
        case .remove(let node), .replace(let node, with: _): node
        case .add, .cancel: nil
        }
    }
}

extension MemberRoster {
    /// The member that a change removes although it is dead, so that the others have to agree on the change without it.
    /// Nil if the change removes no member, or one that is not dead.
    func failedMember(removedBy change: MemberChange) -> MemberIndex? {
        guard let removed = change.removed, let member = index(of: removed), record.current.members.contains(member)
        else { return nil }
        return liveness(of: member) == .dead ? member : nil
    }
}

// The chain of cluster records. A change of the members takes two of them. While the first one is in force, the cluster
// has two member sets, the current and the next one, and operations need quorums in both. When the next members hold
// everything that the current ones hold, the second record leaves only the next set. (Ongaro and Ousterhout, "In Search
// of an Understandable Consensus Algorithm", 2014, section 6: joint consensus.)
extension ClusterRecord {
    /// The member that proposes the next cluster record. All members derive it from the present record, so no two
    /// propose at the same time. It is one that stays in the cluster, so it can also finish the change.
    var proposer: MemberIndex { proposer(without: nil) }

    /// The member that proposes the next cluster record if the member `failed` cannot, because it has failed for good.
    func proposer(without failed: MemberIndex?) -> MemberIndex {
        let staying = current.members.first { $0 != failed && next?.members.contains($0) ?? true }
        // If no working member stays, a leaving or the failed member is named. The operator's request then ends with an
        // error, because a failed member of so small a cluster cannot be removed.
        return staying ?? current.members.first { $0 != failed } ?? current.members[0]
    }

    /// The first of the two cluster records of a change that adds a member. `replicas` is the number of replicas that
    /// the cluster shall have when it has enough members.
    func adding(_ member: Member, replicas: Int, stores: (Member) -> StoreID) -> ClusterRecord {
        var all = members
        all.append(member)
        let next = set(of: current.members + [MemberIndex(members.count)], replicas: replicas)
        return following(members: all, current: current, next: next, replicas: replicas, stores: stores)
    }

    /// The first of the two cluster records of a change that removes a member, and perhaps adds another in its place.
    /// If the member has failed, this change replaces the one that is under way, if any. Requires: the member is a
    /// current one, and not the only one.
    func removing(
        _ member: MemberIndex, replacedBy new: Member? = nil, hasFailed: Bool = false, replicas: Int,
        stores: (Member) -> StoreID
    ) -> ClusterRecord {
        var all = members.indices.map { position in
            let (index, old) = (MemberIndex(position), members[position])
            guard current.members.contains(index) else { return Member.former(index) }
            return Member(nodeID: old.nodeID, storeID: old.storeID, hasFailed: hasFailed && index == member)
        }
        var staying = current.members.filter { $0 != member }
        if let new {
            staying.append(MemberIndex(all.count))
            all.append(new)
        }
        let next = set(of: staying, replicas: replicas)
        return following(members: all, current: current, next: next, replicas: replicas, stores: stores)
    }

    /// The cluster record that ends a change of the members. It keeps only the next member set, or only the current one
    /// if the change is cancelled.
    func ending(cancelled: Bool, stores: (Member) -> StoreID) -> ClusterRecord {
        guard let next else { preconditionFailure("no change of the members is under way") }
        let left = cancelled ? current : next
        let all = members.indices.map { index in
            left.members.contains(MemberIndex(index))
                ? Member(nodeID: members[index].nodeID, storeID: members[index].storeID)
                : Member.former(MemberIndex(index))
        }
        return following(members: all, current: left, next: nil, replicas: wantedReplicas, stores: stores)
    }

    /// A member set with the wanted number of replicas, or with fewer if there are not enough members. R and W stay the
    /// same if the number of replicas does; otherwise they become majorities.
    private func set(of members: [MemberIndex], replicas wanted: Int) -> MemberSet {
        if min(wanted, members.count) == quorums.replicas { return MemberSet(members: members, quorums: quorums) }
        guard let quorums = try? Quorums(replicas: wanted, members: members.count) else {
            preconditionFailure("majorities of \(members.count) members are no quorums")
        }
        return MemberSet(members: members, quorums: quorums)
    }

    /// The cluster record with the next epoch. `stores` returns the present store id of a member, which differs from
    /// the one in the old record if the member's disk was replaced.
    private func following(
        members: [Member], current: MemberSet, next: MemberSet?, replicas: Int, stores: (Member) -> StoreID
    ) -> ClusterRecord {
        ClusterRecord(
            clusterID: clusterID, epoch: epoch + 1,
            members: members.map { Member(nodeID: $0.nodeID, storeID: stores($0), hasFailed: $0.hasFailed) },
            current: current, next: next, wantedReplicas: replicas, partitions: partitions,
            gcGraceMilliseconds: gcGraceMilliseconds, hintWindowMilliseconds: hintWindowMilliseconds,
            previousHash: hash)
    }
}
