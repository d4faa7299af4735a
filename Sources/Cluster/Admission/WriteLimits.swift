/// Limits for the client writes that one node coordinates: how many bytes of them may wait or be under way.
package struct WriteLimits: Equatable, Sendable {
    /// A coordinator limits the bytes of unanswered writes to each replica, and lowers that limit for a slow replica.
    /// The limit never falls below this value. A single write may be larger than the limit.
    package var minimumWindowBytes = 4 << 20
    /// A coordinator limits the bytes of unanswered writes to each replica, and raises that limit for a fast replica.
    /// The limit never exceeds this value, so that the writes of several coordinators together fit into the replica's
    /// write queue.
    package var maximumWindowBytes = 16 << 20
    /// The limit for the bytes of client writes that wait because their replicas have too many unanswered writes.
    /// Further writes are refused.
    package var waitingBytes = 256 << 20
    /// The maximum total size in bytes of the requests in one send queue to a peer. Backpressure on client writes
    /// normally keeps the queue smaller. The limit is reached only if the peer is so slow that client writes proceed
    /// without waiting for it.
    package var laneBytes = 32 << 20

    package init() {}

    /// The bytes of writes in flight to a replica are limited to the amount that the replica can process in this time,
    /// at its measured speed. The time is longer than one large write takes, so that the limit does not reduce
    /// throughput. It is well below the timeout of a request to a replica.
    static let drainSeconds = 0.25
    /// A coordinator limits the bytes of unanswered writes at each replica. Each item of an import or a batch request
    /// counts towards that limit with its size plus this many bytes, because even a small item takes time to write.
    /// Otherwise a limit of 4 MiB would admit 20,000 items of 200 bytes, and requests to a busy replica would time out.
    static let bulkItemBytes = 1_024
    /// A replica with unanswered writes counts as lagging when it has answered nothing for this long. New writes
    /// normally wait until a busy replica has capacity, but they do not wait for a lagging one if enough other replicas
    /// can take them.
    static let stallNanoseconds: UInt64 = 500_000_000
    /// A replica counts as lagging when it answers writes this many times more slowly than the other replicas. New
    /// writes are not held back for a lagging replica if enough other replicas can take them.
    static let slownessFactor = 4.0
    /// Writes wait in a queue while their replicas are too busy. To save time, the search for writes that can now start
    /// stops after skipping this many blocked ones. Writes further back keep waiting, even if their replicas are free.
    static let lookahead = 64
}
