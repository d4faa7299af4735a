internal import Cluster

/// Checks the order of acknowledged writes to the same key, whatever their coordinator or consistency level. A write
/// that began after another one ended must have the higher version. Otherwise the later write is lost, although its
/// client was told that it succeeded.
struct WriteOrderChecker {
    struct Write {
        /// The times at which the write began and ended, in microseconds of true time. They tell which of two writes
        /// came first.
        let begun: UInt64
        let ended: UInt64
        let version: Version
        /// The coordinator's estimate of how far the write's timestamp may be off. Timestamps follow the median of the
        /// members' clocks, and network delays limit how exactly a node can measure those clocks.
        let errorMicroseconds: UInt64
    }

    /// The check that a later write has a higher version ignores two writes that are less than 4 ms apart. This allows
    /// for rounding: version timestamps and estimates of clock error are in whole milliseconds.
    private static let toleranceMicroseconds: UInt64 = 4_000

    private var writes: [String: [Write]] = [:]

    /// Adds a completed write to the key's history and checks the order of versions. Returns a write that ended before
    /// this one began but has a higher version, which is a violation; nil if there is none.
    mutating func add(_ write: Write, of key: String) -> Write? {
        let known = writes[key, default: []]
        writes[key, default: []].append(write)
        return known.first { earlier in
            let error = earlier.errorMicroseconds + write.errorMicroseconds + Self.toleranceMicroseconds
            return earlier.ended + error < write.begun && earlier.version > write.version
        }
    }
}
