internal import Base

/// Cluster time as a node stores it on its disk, so that it is right from the first write after a restart, when no
/// other member has answered yet. What is stored is the correction of the node's own wall clock, because a wrong clock
/// is usually as wrong after the restart as before.
struct StoredTime: Equatable, Sendable {
    /// The milliseconds to add to the node's wall clock after a restart to get cluster time.
    let correctionMilliseconds: Int64
    /// Cluster time when this value was stored, in milliseconds since 1970. After a restart, cluster time never begins
    /// before it.
    let clusterMilliseconds: UInt64

    private static let intervalMilliseconds: UInt64 = 60_000
    private static let toleranceMilliseconds: UInt64 = 10

    init(wallMilliseconds: UInt64, clusterMilliseconds: UInt64) {
        correctionMilliseconds = Int64(clusterMilliseconds) - Int64(wallMilliseconds)
        self.clusterMilliseconds = clusterMilliseconds
    }

    /// Returns the current cluster time, computed from the node's wall clock and the stored correction, but never a
    /// time before the one that was stored. [Otherwise: a machine without a battery for its clock starts in 1970.]
    func milliseconds(wallMilliseconds: UInt64) -> UInt64 {
        max(UInt64(max(Int64(wallMilliseconds) + correctionMilliseconds, 0)), clusterMilliseconds)
    }

    /// Whether the stored cluster time is to be replaced by `newer`, because the correction of the node's wall clock
    /// has changed or a minute has passed.
    func isOutdated(by newer: StoredTime) -> Bool {
        let change = (newer.correctionMilliseconds - correctionMilliseconds).magnitude
        return change > Self.toleranceMilliseconds
            || newer.clusterMilliseconds > clusterMilliseconds + Self.intervalMilliseconds
    }
}

// The encoding of the stored cluster time (`StoredTime`) on disk, field sizes in bytes: format (1), correction of the
// node's wall clock (8), cluster time (8).
extension StoredTime {
    private static let format: UInt8 = 1

    var encoded: [UInt8] {
        var bytes: [UInt8] = [Self.format]
        bytes.appendBigEndian(UInt64(bitPattern: correctionMilliseconds))
        bytes.appendBigEndian(clusterMilliseconds)
        return bytes
    }

    /// Decodes the stored cluster time. Nil for bytes that this program version cannot read; the node then measures
    /// cluster time anew.
    init?(decoding bytes: [UInt8]) {
        guard bytes.count == 17, bytes[0] == Self.format, let correction = bytes.span.bigEndian(at: 1, as: UInt64.self),
            let time = bytes.span.bigEndian(at: 9, as: UInt64.self), time <= WireLimits.wallMilliseconds,
            Int64(bitPattern: correction).magnitude <= WireLimits.wallMilliseconds
        else { return nil }
        correctionMilliseconds = Int64(bitPattern: correction)
        clusterMilliseconds = time
    }
}
