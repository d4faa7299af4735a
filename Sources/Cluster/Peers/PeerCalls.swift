/// Calls from this node to the members of its cluster, itself included. Bound to the loop.
///
/// Background work, such as anti-entropy, refers to it as `unowned`, to avoid cycles of references. That is safe:
/// `ActiveMember` owns both, is never replaced, and is freed only when the event loop runs no more callbacks.
protocol PeerCalls: AnyObject {
    var roster: any Roster { get }
    /// Sends a call to a member and passes the answer to `completion`. `completion` is called exactly once: after this
    /// method has returned, and shortly after the timeout at the latest.
    func call(
        _ member: MemberIndex, _ operation: PeerCall.Operation, over lane: PeerLane, trace: RequestTrace,
        timeoutMilliseconds: UInt64, completion: @escaping (Result<PeerAnswer, PeerFailure>) -> Void)

    /// Sends several puts of items in one table to a member, in one message. `completion` receives the answers in the
    /// order of the puts. `completion` is called exactly once: after this method has returned, and shortly after the
    /// timeout at the latest. No spans are recorded for the puts.
    func put(
        _ writes: [ReplicaWrite], in table: TableState, at member: MemberIndex, trace: RequestTrace,
        timeoutMilliseconds: UInt64, completion: @escaping (Result<[PeerAnswer], PeerFailure>) -> Void)
}

/// The members of a cluster as one node sees them. Bound to the loop.
protocol Roster: AnyObject {
    var record: ClusterRecord { get }
    /// This node's index among the members; nil on a node that the cluster record does not list.
    var selfIndex: MemberIndex? { get }
    /// The N members that hold the partition, the primary first.
    func preferenceList(partition: PartitionID) -> [MemberIndex]
    /// The members that will hold the partition after the change of the members that is under way; nil while there is
    /// none.
    func nextPreferenceList(partition: PartitionID) -> [MemberIndex]?
    func liveness(of member: MemberIndex) -> Liveness
    /// The store id of a member's present data directory, as far as this node knows. Answers from a replaced disk are
    /// recognised by it.
    func storeID(of member: MemberIndex) -> StoreID
    /// Whether it is certain that this node's disk was not rolled back, because a peer has confirmed it. Until then,
    /// this node's own replica does not count in quorums.
    var ownIsConfirmed: Bool { get }
    /// The reason, as text, why this node does not accept writes of clients yet: it waits for the clocks of other
    /// members to learn cluster time. Nil while it accepts them.
    var clockProblem: String? { get }
}

extension Roster {
    func nextPreferenceList(partition: PartitionID) -> [MemberIndex]? { nil }
}

/// The state of a member as a coordinator uses it: the failure detector's state, and whether the member is recovering.
enum Liveness: Equatable, Sendable {
    case alive
    /// The member has not answered for the failure timeout. Coordinators call it after the members that are alive.
    case suspect
    /// The member has not answered for twice the failure timeout. Coordinators do not call it.
    case dead
    /// The member is recovering its disk: it acknowledges writes, but its reads do not count.
    case recovering
}

extension Liveness {
    var takesWrites: Bool { self != .dead }
    var answersReads: Bool { self == .alive || self == .suspect }
    /// Whether background work with the member, such as anti-entropy, may start: the member is alive or recovering.
    var answers: Bool { self == .alive || self == .recovering }
}
