// Every limit and fixed delay of the cluster code that is not a setting of the node.

/// Limits of what a node remembers about the other nodes.
enum MembershipLimits {
    /// The maximum number of nodes that one node remembers. Descriptions of further nodes are rejected.
    static let nodes = WireLimits.knownNodes
    /// The number of replaced store ids that are remembered per member. A process whose data directory has one of them
    /// is rejected.
    static let retiredStores = 8
}

/// Limits of the table catalog. They are variable only so that tests can lower them.
package struct CatalogLimits: Sendable {
    /// The maximum number of table names, those of deleted tables included. Once it is reached, no table with a new
    /// name is created. It is lower than 100,000, the most names that members of an earlier version accept, because
    /// other members may create tables at the same time.
    package var names = 90_000
    /// How many of the latest table changes one heartbeat carries to a member whose table catalog differs.
    package var latestChanges = 1_024
    /// How many table states one heartbeat carries, besides the latest changes, to a member whose table catalog
    /// differs. Successive heartbeats carry successive parts of the catalog.
    package var statesPerPage = 1_024
    /// The length of one period. The catalog counts in periods how old the deletion of a table is. By default about 70
    /// minutes.
    package var periodMilliseconds: UInt64 = 1 << 22
    /// The age, in periods of `periodMilliseconds`, at which the catalog may forget the name of a deleted table.
    package var periodsKept: UInt64 = 32
    /// How many names of deleted tables the catalog forgets at once.
    package var namesForgottenAtOnce = 1_024

    package init() {}
}

/// Delays and limits in changes of the cluster's members.
enum ChangeLimits {
    /// When the rate of copying is limited, each copied item counts as at least this many bytes, because even a small
    /// item costs the member that sends it about as much work as an item of this size.
    static let copiedItemBytes = 1_024
    /// When the rate of copying is limited, a node that has copied more slowly for a while may copy faster afterwards,
    /// to make up for at most this much time.
    static let copyBurstMilliseconds: UInt64 = 100
    /// After a change of the members, a node removes the rows of partitions that it no longer holds. When it finds
    /// none, it looks again after this delay, because a late write may have stored one.
    static let releaseIntervalMilliseconds: UInt64 = 10_000
    /// The number of rows that a node removes at once from a partition that it no longer holds, and the pause that it
    /// makes after them while clients are served.
    static let rowsReleasedAtOnce = 256
    static let releasePauseMilliseconds: UInt64 = 50
    /// The pause before this node tries again to continue a change of the members that was held up, for example by a
    /// member that did not answer.
    static let againMilliseconds: UInt64 = 250
}

/// Delays and limits of coordinated operations.
enum CoordinatorLimits {
    /// The time after which an operation that still lacks a quorum of answers also asks the replicas that it has not
    /// asked yet (a hedged request).
    static let hedgeMilliseconds: UInt64 = 10
    /// How long an eventual operation waits for one certain replica: the one that this node asks first in eventual
    /// reads. So clients read their own writes. After that time the answer of any other replica suffices. A disk under
    /// load takes up to some 100 ms to sync a write.
    static let readerWaitMilliseconds: UInt64 = 250
    /// How long a replica counts as slow after an eventual operation has given up waiting for it. Meanwhile eventual
    /// writes do not wait for it, and eventual reads ask other replicas first.
    static let slowMilliseconds: UInt64 = 2_000
    /// How long the creation or deletion of a table, once a quorum has stored it, still waits for the other live
    /// members.
    static let graceMilliseconds: UInt64 = 1_000
    /// How long a table without items refuses writes after a client has asked to delete it if it is empty. The
    /// coordinator begins the deletion only in the first half of this time, which leaves the second half to complete
    /// it.
    static let sealMilliseconds: UInt64 = 10_000
    /// How many conditional writes of one item may wait. Further ones are refused.
    static let changesWaitingPerKey = 64
    /// How often a strong read starts over because replicas refuse its write-back in favour of newer writes. After that
    /// it has the replicas refuse older writes, and writes the newest item again under a new version.
    static let readAttempts = 3
    /// The bytes that a write counts besides its key and value when a coordinator limits the writes that its replicas
    /// have yet to answer.
    static let writeOverheadBytes = 128
    /// The maximum number of items that a coordinator writes together, in one message to each replica.
    static let itemsPerBulkWrite = 768
    /// The maximum number of read repairs that a node has in flight. Further ones are skipped, and anti-entropy repairs
    /// their rows later.
    static let readRepairsInFlight = 64
}

/// Delays and limits of conditional writes.
enum FenceLimits {
    /// How long a replica waits for a conditional write after promising to refuse older writes of its key (a fence).
    /// Then it writes the newest item again under a new version, which decides whether the write took effect. An
    /// operation with an unusually long timeout may still be running then; it starts over.
    static let settleMilliseconds: UInt64 = 10_000
    /// The delay until a replica tries again to decide the outcome of an unfinished conditional write (to settle its
    /// key), after an attempt that failed.
    static let againMilliseconds: UInt64 = 1_000
    static let settledAtOnce = 16
    /// The longest time for which a replica delays a conditional write, so that the previous one of the key can finish.
    static let holdOffMilliseconds: UInt64 = 20
    /// A replica refuses new conditional writes while so many keys have an unfinished one, because each takes memory.
    static let perNode = 65_536
    /// The age at which a request counts as possibly retried by its client at another node. An older conditional write
    /// is refused if the item's history of recent writes is too short to rule out such a retry. This keeps the write
    /// from being applied twice.
    static let repetitionMilliseconds: UInt64 = 1_000
    /// The longest pause of a conditional write that was disturbed by another one of the same key, before it begins
    /// anew. This limit doubles with each further attempt, up to `doublings` times.
    static let pauseMilliseconds: UInt64 = 5
    static let doublings = 5
}

/// Limits of the batches of calls that are sent to a peer. They apply to each kind of traffic (lane), such as reads or
/// writes. The queue of a lane has a limit of its own, `WriteLimits.laneBytes`.
enum LinkLimits {
    static let batchesInFlightPerLane = 2
    static let callsPerBatch = 256
    /// The size in bytes at which a batch of calls to a peer is full. The last call may bring the batch above this
    /// size.
    static let bytesPerBatch = 1 << 20
}

/// How long a node counts as busy after it has served a call for a client of another node. Repair slows down meanwhile.
enum ActivityLimits {
    static let servingMilliseconds: UInt64 = 100
}

/// Hinted handoff.
enum HintLimits {
    static let replayIntervalMilliseconds: UInt64 = 1_000
    /// How many times per hint window a node removes the expired hints for a member that does not answer.
    static let sweepsPerWindow: UInt64 = 8
    static let minimumSweepMilliseconds: UInt64 = 1_000
    /// The number of replay passes in a row that delivered no hint to a member, after which anti-entropy with that
    /// member starts although hints for it are pending.
    static let failedPasses = 3
    /// The number of hints in one page of a hint replay. The span of a page links to the spans of its writes, and
    /// OpenTelemetry allows 128 links per span by default.
    static let hintsPerPage = 128
    /// The number of hints in one page of a hint replay while clients are served: few, so that the clients' writes do
    /// not wait behind a large batch.
    static let hintsPerBusyPage = 32
    static let bytesPerPage = 1 << 20
    /// The maximum total size of the hints that are being written to the store at one time, in bytes. A larger hint is
    /// written alone.
    static let storingBytes = 1 << 20
    /// The maximum total size of the hints that wait in memory to be stored on this node's disk, in bytes. Further
    /// hints are refused.
    static let waitingBytes = 16 << 20
    /// The minimum time between the starts of two pages of a hint replay while clients are served, in milliseconds. A
    /// page of 32 hints in this time is 1,000 hints per second.
    static let busyPageMilliseconds: UInt64 = 32
    /// The bytes of hints that are replayed per second at most while clients are served.
    static let busyBytesPerSecond = 8 << 20
}

/// Anti-entropy.
enum AntiEntropyLimits {
    /// The delay in milliseconds until the next anti-entropy session with a peer, if the last one was incomplete or
    /// left rows that differ, or could not start because hints for the peer are pending.
    static let againMilliseconds: UInt64 = 1_000
    static let partitionsPerCall = 16
    static let leavesInFlight = 4
    static let leavesInFlightBusy = 2
    /// The number of leaves that a node compares at once while it restores a lost disk: more than otherwise, because
    /// nearly all leaves differ, and the cluster lacks a replica meanwhile.
    static let leavesInFlightRestoring = 32
    /// The number of repaired rows after which an anti-entropy session pauses while clients are served. With these
    /// pauses, at most 1,600 rows are repaired per second.
    static let busyRows = 32
    static let busyPauseMilliseconds: UInt64 = 20
    static let rowsPerList = 512
    /// If more Merkle leaves than this differ from a peer's while clients are served, anti-entropy compares their
    /// digests again after `secondSampleMilliseconds`, and reads the rows of only those leaves that still differ.
    static let leavesListedAtOnce = 4
    static let secondSampleMilliseconds: UInt64 = 200
    /// The maximum number of repaired rows that anti-entropy lists in the trace span for one Merkle tree leaf.
    static let tracedRowsPerLeaf = 128
    static let repairsInFlightPerLeaf = 16
    /// While a conditional write of a key is under way, a replica refuses to copy older rows of the key. A node that
    /// needs all rows of a partition tries this many times to copy such a row: the write takes a few milliseconds, and
    /// each attempt takes the time of one answer of the peer.
    static let attemptsPerFencedRow = 20
    /// The age in milliseconds up to which anti-entropy skips a row that was written on this node: the write may still
    /// be on its way to the other replicas.
    static let recentWriteMilliseconds: UInt64 = 2_000
}

/// Purge of tombstones.
enum PurgeLimits {
    /// How often the old tombstones of a partition are purged within gc grace, the minimum lifetime of a tombstone.
    static let roundsPerGrace: UInt64 = 4
    /// The delay in milliseconds until a partition has its next purge round after one that failed. It is a quarter of
    /// gc grace instead, if that is shorter.
    static let againMilliseconds: UInt64 = 10_000
    static let minimumIntervalMilliseconds: UInt64 = 200
    static let rowsPerList = 1024
    /// The maximum number of rows of one leaf that a purge round reads from one replica. The round fails if there are
    /// more.
    static let rowsPerLeaf = 1 << 16
}

/// Limits of the recovery of a node whose disk was lost or rolled back, and of the repair of damaged rows.
enum RecoveryLimits {
    static let againMilliseconds: UInt64 = 500
    /// The maximum number of damaged rows that are being restored at once.
    static let rowsInFlight = 32
    /// The delay until a node tries again to restore a damaged row, after an attempt that failed.
    static let rowAgainMilliseconds: UInt64 = 1_000
}

/// Limits of a message between nodes. A message beyond any of them is rejected as a whole; senders stay within them.
package enum WireLimits {
    package static let messageBytes = 64 << 20
    package static let callsPerBatch = 1024
    package static let requestIDBytes = RequestTrace.maximumRequestIDBytes
    package static let nodeIDBytes = NodeID.maximumBytes
    /// The maximum size of a node's address (host and port), in bytes.
    package static let addressBytes = 255
    /// The maximum size of the text that describes a failure, in bytes. The sender truncates longer texts.
    package static let reasonBytes = 1024
    /// The maximum size of a bound of a key range, in bytes: one more than that of a key, because a bound may be the
    /// successor of the longest key. The sender truncates longer bounds.
    package static let boundBytes = ItemKey.maximumBytes + 1
    package static let pageEntries = 1 << 16
    package static let pageBytes = 32 << 20
    package static let partitions = 1 << 16
    /// The maximum number of partitions in one call for leaf digests.
    package static let leavesPartitions = 64
    package static let leafRows = 4096
    package static let knownNodes = 256
    package static let recordBytes = 1 << 16
    /// The maximum number of table states in one message. A message has room for this many, however long the names are.
    package static let tablesInCatalog = 400_000
    /// The latest time that a node accepts from a message or from its disk, in milliseconds since 1970. It has 48 bits,
    /// as in a version, so that sums of times cannot overflow.
    package static let wallMilliseconds: UInt64 = 1 << 48 - 1
    /// The highest generation of a table that a message may contain, low enough that the next generation cannot
    /// overflow.
    package static let generation: UInt64 = 1 << 63
}
