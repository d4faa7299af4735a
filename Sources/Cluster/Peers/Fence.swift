/// The request of a conditional write's coordinator to a replica, before it computes the new value: to refuse all older
/// writes of the key. (The "prepare" of a consensus protocol; Rystsov, "CASPaxos", 2018.)
package struct FenceRequest: Equatable, Sendable {
    /// The version that the conditional write will have. No other write ever uses it.
    package let version: Version
    /// The version of the item that the coordinator has read before. A replica that still holds this version need not
    /// send the item again. Nil if there was no item.
    package let known: Version?
    /// Whether the write only settles the key: it stores the newest item again under a new version, which decides
    /// whether earlier writes that too few replicas have stored take effect. A replica that recovers a lost disk
    /// promises to refuse older writes only for such a write.
    package let settles: Bool

    package init(_ version: Version, known: Version?, settles: Bool = false) {
        self.version = version
        self.known = known
        self.settles = settles
    }
}

/// The answer of a replica that has granted a fence: it has promised to refuse older writes of the key.
package struct FenceGrant: Equatable, Sendable {
    package enum Held: Equatable, Sendable {
        /// The replica still holds the version that the coordinator has named, so it does not send the item again.
        case known
        /// The item or the tombstone that the replica holds under the key; nil if it holds neither.
        case item(StoredItem?)
    }

    package let held: Held
    /// Whether the replica recovers a lost disk, so that it may have lost an earlier promise to refuse writes.
    package let isRecovering: Bool

    package init(_ held: Held, isRecovering: Bool = false) {
        self.held = held
        self.isRecovering = isRecovering
    }
}
