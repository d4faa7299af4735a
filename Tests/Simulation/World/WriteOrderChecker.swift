internal import Cluster

/// Checks acknowledged writes of the same key through any members, eventual ones included: a write that began after
/// another one had ended must have the higher version. Otherwise it is lost, although its client was told that it
/// succeeded.
struct WriteOrderChecker {
    struct Write {
        /// The times at which the write began and ended, in microseconds of true time. They tell which of two writes
        /// came first.
        let begun: UInt64
        let ended: UInt64
        let version: Version
        /// How far the version's time source, the median of the members' clocks, may have been wrong during the write,
        /// as its coordinator estimated. Nodes can measure another clock only as exactly as the delays of the network
        /// allow.
        let errorMicroseconds: UInt64
    }

    /// Versions and errors of clocks are in whole milliseconds, so writes that are less than 4 ms apart may have
    /// versions in either order.
    private static let toleranceMicroseconds: UInt64 = 4_000

    private var writes: [String: [Write]] = [:]

    /// Adds a write that has just ended. Returns an earlier write of the key that has a higher version and so hides the
    /// new one; nil if there is none.
    mutating func add(_ write: Write, of key: String) -> Write? {
        let known = writes[key, default: []]
        writes[key, default: []].append(write)
        return known.first { earlier in
            let error = earlier.errorMicroseconds + write.errorMicroseconds + Self.toleranceMicroseconds
            return earlier.ended + error < write.begun && earlier.version > write.version
        }
    }
}
