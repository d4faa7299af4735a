/// The sets of members that must have stored the state of a table, or reported the states that they know.
enum CatalogQuorum {
    /// A majority of the members. It stores the creation of a table, and is asked for the state of a table before that
    /// changes, so that a later creation of the same name is found.
    case majority
    /// The members that must store a table's deletion. Every read quorum and every write quorum of a key includes one
    /// of them.
    case deletion
    /// So many members that their catalogs together contain every acknowledged creation and deletion of a table: a
    /// majority has stored each, and every majority includes one of these members.
    case complete
}

extension ClusterRecord {
    /// Whether the members for which `isCounted` is true are enough for a quorum of the given kind, such as a majority.
    /// While the members change, they must be enough among the current ones and among the next ones.
    func isQuorum(_ quorum: CatalogQuorum, where isCounted: (MemberIndex) -> Bool) -> Bool {
        guard current.isQuorum(quorum, where: isCounted) else { return false }
        // Every table is known to a majority of the current members, so a recovering node need not ask those that join.
        return quorum == .complete || next?.isQuorum(quorum, where: isCounted) ?? true
    }

    /// The number of members that a quorum of the given kind needs.
    func size(of quorum: CatalogQuorum) -> Int { current.size(of: quorum) }
}

extension ClusterRecord.MemberSet {
    fileprivate func isQuorum(_ quorum: CatalogQuorum, where isCounted: (MemberIndex) -> Bool) -> Bool {
        members.count(where: isCounted) >= size(of: quorum)
    }

    fileprivate func size(of quorum: CatalogQuorum) -> Int {
        let majority = members.count / 2 + 1
        return switch quorum {
        case .majority: majority
        case .deletion: max(majority, members.count - min(quorums.read, quorums.write) + 1)
        case .complete where PlantedFault.catalogsByDeletionQuorum.isPlanted: members.count - size(of: .deletion) + 1
        case .complete: members.count - majority + 1
        }
    }
}
