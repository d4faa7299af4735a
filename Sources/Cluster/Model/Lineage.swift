internal import Base

/// Identifies the request that a conditional write serves, so that a repeated request does not take effect twice.
package struct OperationIdentity: Hashable, Sendable {
    /// The hash of the request's idempotency key, or of a random id if the request has none.
    package let hash: UInt64
    /// A hash of the request itself. It tells a repeated request from another one with the same idempotency key.
    package let fingerprint: UInt32

    package init(hash: UInt64, fingerprint: UInt32) {
        self.hash = hash
        self.fingerprint = fingerprint
    }

    /// Stands for "no request" in a lineage, at the plain write with which it begins. Only conditional writes need to
    /// be recognised when a client repeats them.
    static let none = OperationIdentity(hash: 0, fingerprint: 0)
    /// Marks a write that no client asked for: the cluster has stored an item's unchanged value under a new version.
    static let rewrite = OperationIdentity(hash: 0, fingerprint: 1)
}

/// The writes from which the value of an item was computed: the latest plain write, and the conditional writes on top
/// of it, of which at most 32 are kept. Items that a plain write has stored have no lineage.
///
/// A coordinator that did not receive enough acknowledgements for a conditional write finds out from the lineage of the
/// current item whether that write took effect.
package struct Lineage: Equatable, Sendable {
    package struct Step: Equatable, Sendable {
        package let version: Version
        package let identity: OperationIdentity

        package init(version: Version, identity: OperationIdentity) {
            self.version = version
            self.identity = identity
        }
    }

    /// How many conditional writes a lineage holds. A client that repeats a failed request must find its write there,
    /// even if other clients have changed the item several times meanwhile. Storage formats 1 and 2 kept at most eight.
    package static let maximumSteps = 32

    /// The latest plain write, followed by the conditional writes on top of it, oldest first. One array keeps stored
    /// items small in memory.
    private let versions: [Step]

    /// The version of the latest plain (unconditional) write, on which the conditional writes of the item build. If the
    /// key's tombstone was purged before them, it is the version up to which tombstones were purged; if there never was
    /// a plain write, it is zero.
    package var plainVersion: Version { versions[0].version }
    /// The latest conditional writes, oldest first. The last one has the version of the item itself.
    package var steps: ArraySlice<Step> { versions.dropFirst() }

    /// Whether the lineage is full, so that it may lack the oldest conditional writes since the latest plain write.
    package var isCut: Bool { steps.count == Self.maximumSteps }

    /// Creates a lineage from the version of a plain write and the conditional writes after it. Returns nil if there
    /// are no conditional writes or more than 32, or if the versions do not ascend.
    package init?(plainVersion: Version, steps: [Step]) {
        guard (1...Self.maximumSteps).contains(steps.count) else { return nil }
        var last = plainVersion
        for step in steps {
            guard step.version > last else { return nil }
            last = step.version
        }
        versions = [Step(version: plainVersion, identity: .none)] + steps
    }

    /// Creates the lineage of a new item: that of `base`, the item which a conditional write replaces, and `step`, the
    /// write itself. `base` is nil if there was no item. Requires: the write has a higher version than `base`.
    package init(adding step: Step, to base: StoredItem?) {
        precondition(step.version > base?.version ?? .zero, "a conditional write is older than the item it replaces")
        let kept = base?.lineage?.steps.suffix(Self.maximumSteps - 1) ?? []
        versions = [Step(version: base?.plainVersion ?? .zero, identity: .none)] + kept + [step]
    }
}

extension StoredItem {
    /// The version of the latest plain write that led to this item: its own, unless a conditional write stored it.
    package var plainVersion: Version { lineage?.plainVersion ?? version }

    /// The version of the item, and the earlier versions since which no client has changed it, newest first. There are
    /// earlier ones if the cluster has stored the same value again, to decide a race between conditional writes.
    package var equivalentVersions: [Version] {
        guard let lineage else { return [version] }
        var versions: [Version] = []
        for step in lineage.steps.reversed() {
            versions.append(step.version)
            if step.identity != .rewrite { return versions }
        }
        return lineage.isCut ? versions : versions + [lineage.plainVersion]
    }

    /// The time since which the item's list of recent writes is complete, so that it shows whether a request has
    /// changed the item. This is the time of the latest unconditional write or, if the list is full, of the oldest
    /// conditional write in it.
    var remembersRequestsSince: HybridTimestamp {
        guard let lineage, lineage.isCut, let oldest = lineage.steps.first else { return plainVersion.clock }
        return oldest.version.clock
    }
}

// The encoding of a lineage on the disk and between nodes, field sizes in bytes: version of the plain write (16),
// number of steps (1), then for each step its version (16), the hash (8) and the fingerprint (4) of its request.
extension Lineage {
    package static let headerBytes = Version.byteCount + 1
    package static let stepBytes = Version.byteCount + 12

    package var encodedBytes: Int { Self.headerBytes + steps.count * Self.stepBytes }

    package func append(to bytes: inout [UInt8]) {
        plainVersion.append(to: &bytes)
        bytes.append(UInt8(steps.count))
        for step in steps {
            step.version.append(to: &bytes)
            bytes.appendBigEndian(step.identity.hash)
            bytes.appendBigEndian(step.identity.fingerprint)
        }
    }

    /// The size in bytes of the encoded lineage (an item's list of recent writes) that begins at `offset`; nil if
    /// `bytes` end before the field with the number of writes.
    package static func encodedBytes(in bytes: Span<UInt8>, at offset: Int) -> Int? {
        bytes.bigEndian(at: offset + Version.byteCount, as: UInt8.self).map { headerBytes + Int($0) * stepBytes }
    }

    /// Decodes a lineage; nil if `bytes` are not exactly the encoding of a valid one.
    package init?(decoding bytes: Span<UInt8>) {
        guard let size = Self.encodedBytes(in: bytes, at: 0), size == bytes.count, let plain = Version(bytes: bytes)
        else { return nil }
        var steps: [Step] = []
        for start in stride(from: Self.headerBytes, to: size, by: Self.stepBytes) {
            guard let version = Version(bytes: bytes, at: start),
                let hash = bytes.bigEndian(at: start + Version.byteCount, as: UInt64.self),
                let fingerprint = bytes.bigEndian(at: start + Version.byteCount + 8, as: UInt32.self)
            else { return nil }
            let identity = OperationIdentity(hash: hash, fingerprint: fingerprint)
            steps.append(Step(version: version, identity: identity))
        }
        self.init(plainVersion: plain, steps: steps)
    }
}
