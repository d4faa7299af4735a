/// Limits for the client writes that one node coordinates: how many bytes of them may wait or be under way.
package struct WriteLimits: Equatable, Sendable {
    /// The lowest limit of a replica window (the bytes of writes that a replica has not answered yet), which applies
    /// however slow the replica is. A single write may exceed it.
    package var minimumWindowBytes = 4 << 20
    /// The highest limit of a replica window (its bytes of unanswered writes), which applies however fast the replica
    /// is. It is so low that the writes of several coordinators together fit into the write queue of a store.
    package var maximumWindowBytes = 16 << 20
    /// The limit for the bytes of client writes that wait because their replicas have too many unanswered writes.
    /// Further writes are refused.
    package var waitingBytes = 256 << 20
    /// The limit for the bytes of calls that wait in one lane (send queue) to a peer. It is higher than the limit for
    /// unanswered client writes per replica, so only a slow peer, for which writes no longer wait, reaches it.
    package var laneBytes = 32 << 20

    package init() {}

    /// The time in which a replica should answer a full window: all the writes that may be under way to it at once. It
    /// is longer than a write of the largest usual item takes, so that the window does not limit throughput, and a
    /// fraction of the replica timeout.
    static let drainSeconds = 0.25
    /// The bytes that each item of an import or a batch occupies in a replica window beside its key and value, because
    /// small items cost a replica more time than their size suggests. Without it, the smallest window would hold 20,000
    /// items of 200 bytes, for which a busy replica needs longer than the replica timeout.
    static let bulkItemBytes = 1_024
    /// A replica that has writes to answer counts as behind when it has answered nothing for this time. New writes then
    /// do not wait for room in its window, if enough other replicas have room.
    static let stallNanoseconds: UInt64 = 500_000_000
    /// A replica counts as behind when it answers writes this many times more slowly than the other replicas. New
    /// writes then do not wait for room in its window, if enough other replicas have room.
    static let slownessFactor = 4.0
    /// The search for waiting writes that can begin now stops, to save time, when it has met this many writes without
    /// room. Those further back in the queue wait even if their replicas have room.
    static let lookahead = 64
}
