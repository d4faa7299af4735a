/// A write that a replica missed, stored durably by the coordinating node until the replica has received it.
/// (DeCandia et al., "Dynamo", 2007, section 4.6.)
///
/// At most one hint exists per target and key, the one with the newest version.
package struct Hint: Equatable, Sendable {
    /// The replica that missed the write, as its index in the cluster record.
    package let target: MemberIndex
    package let write: ReplicaWrite
    /// The request id and the trace of the client request that caused the write, so that the later delivery of the hint
    /// can be linked to that request, even after a restart.
    package let trace: RequestTrace
    package let storedAt: HintTime

    package init(target: MemberIndex, write: ReplicaWrite, trace: RequestTrace, storedAt: HintTime) {
        self.target = target
        self.write = write
        self.trace = trace
        self.storedAt = storedAt
    }

    /// The hint's size in bytes, as counted in the hint budget and in the hint totals. It never changes for a stored
    /// hint.
    package var weightBytes: Int {
        Self.overheadBytes + write.key.bytes.count + write.item.value.count + trace.requestID.count
    }

    /// The approximate size of a stored hint without its key, value and request id. It is part of what the hint counts
    /// in the hint budget.
    private static let overheadBytes = 100

    package var place: RowPlace { write.place }
}

/// The time at which a hint was stored, on two clocks. A hint's age is the larger of the two ages, because each clock
/// alone can lag: cluster time may turn out to be earlier than it seemed, and the uptime clock stops while the node is
/// down.
package struct HintTime: Equatable, Sendable {
    /// The time at which the hint was stored, by cluster time, in milliseconds since 1970.
    package let wallMilliseconds: UInt64
    /// The uptime of the store when the hint was stored, in milliseconds: how long it had been open in all runs
    /// together.
    package let uptimeMilliseconds: UInt64

    package init(wallMilliseconds: UInt64, uptimeMilliseconds: UInt64) {
        self.wallMilliseconds = wallMilliseconds
        self.uptimeMilliseconds = uptimeMilliseconds
    }

    /// The age of a hint: the larger of its ages by cluster time and by the uptime clock.
    package func ageMilliseconds(now: HintTime) -> UInt64 {
        max(
            now.wallMilliseconds.subtractingToZero(wallMilliseconds),
            now.uptimeMilliseconds.subtractingToZero(uptimeMilliseconds))
    }
}

/// A request to remove a stored hint, and the reason, which the hint totals count. It applies only to a hint of the
/// given version: a newer hint for the same key may have taken its place. [Otherwise: a hint for v12 replaces v11 while
/// v11 is being sent; the acknowledgement of v11 deletes the hint for v12.]
package struct HintSettlement: Equatable, Sendable {
    package enum Fate: Equatable, Sendable {
        /// The hint is removed because its target holds the write, or a newer one.
        case delivered
        /// The hint is removed because its table was deleted, or because a newer hint replaced it.
        case superseded
        /// The hint is removed because it is older than the hint window. Anti-entropy will bring the write to the
        /// target.
        case expired
    }

    package let target: MemberIndex
    package let place: RowPlace
    package let version: Version
    package let fate: Fate

    /// Whether `hint` has the version that is to be removed; false for a newer hint that has replaced it.
    package func applies(to hint: Hint) -> Bool {
        PlantedFault.hintAckDeletesNewer.isPlanted || hint.write.item.version == version
    }

    package init(target: MemberIndex, place: RowPlace, version: Version, fate: Fate) {
        self.target = target
        self.place = place
        self.version = version
        self.fate = fate
    }
}
