/// A timestamp of a hybrid logical clock: 48 bits of wall milliseconds since 1970, then a 16-bit counter.
package struct HybridTimestamp: Hashable, Comparable, Sendable {
    package let rawValue: UInt64

    package init(rawValue: UInt64) {
        self.rawValue = rawValue
    }

    package init(milliseconds: UInt64) {
        rawValue = milliseconds << 16
    }

    package var milliseconds: UInt64 { rawValue >> 16 }

    package static func < (left: HybridTimestamp, right: HybridTimestamp) -> Bool {
        left.rawValue < right.rawValue
    }
}

/// A hybrid logical clock: issues timestamps that stay close to the time and increase within a process. (Kulkarni et
/// al., "Logical Physical Clocks", 2014.) It reads no clock: the caller passes the time.
package struct HybridClock: Sendable {
    /// The allowed clock skew: a timestamp of another node advances the clock only if it is at most this far ahead of
    /// the time.
    private let maximumSkewMilliseconds: UInt64
    private var latest = HybridTimestamp(rawValue: 0)

    package init(maximumSkewMilliseconds: UInt64) {
        self.maximumSkewMilliseconds = maximumSkewMilliseconds
    }

    /// Returns a timestamp for a new write. It is above `found`, the timestamp of the item that the write replaces, and
    /// above those that this clock issued before, with the last exception below.
    ///
    /// A timestamp that is further ahead of the time than the allowed skew comes from a wrong clock, and this clock
    /// does not continue from it. If `found` is such a timestamp, the returned one exceeds it, but later ones are close
    /// to the time again. If this clock itself issued such a timestamp, before the time was corrected, the next one is
    /// close to the time again, and so below it. [Otherwise: a node that started alone with a clock an hour ahead meets
    /// the others: for an hour, its writes win over theirs.]
    package mutating func issue(
        above found: HybridTimestamp? = nil, nowMilliseconds now: UInt64
    ) -> HybridTimestamp {
        let time = HybridTimestamp(milliseconds: now)
        latest = isPlausible(latest, now) ? max(time, latest.successor) : time
        guard let found, found >= latest else { return latest }
        guard isPlausible(found, now) else { return found.successor(atMilliseconds: now) }
        latest = found.successor
        return latest
    }

    private func isPlausible(_ timestamp: HybridTimestamp, _ now: UInt64) -> Bool {
        timestamp.milliseconds <= now + maximumSkewMilliseconds
    }
}

extension HybridTimestamp {
    /// The tolerated difference between the clocks of two coordinators, in milliseconds, when both overwrite an item
    /// whose timestamp lies in the future. The counter of such a timestamp holds the lowest 16 bits of the time at
    /// which it was issued, so it repeats every 65 seconds. If it is ahead of this node's time by no more than this
    /// tolerance, the other coordinator's clock is taken to be ahead; otherwise the timestamp is taken to be old.
    private static let toleranceMilliseconds: UInt16 = 16

    /// The lowest timestamp above this one. The highest timestamp, in the year 10889, is followed by itself.
    fileprivate var successor: HybridTimestamp { advanced(by: 1) }

    /// Returns a timestamp above this one, which lies in the future because of a wrong clock. The counter of the result
    /// is the current time in milliseconds, modulo 2^16. So if two coordinators overwrite the same item one after the
    /// other, the later write has the higher timestamp even if the second coordinator has not received the first write.
    /// (This fails once in 65 seconds, when the counter wraps.) The result is less than a millisecond ahead of the old
    /// timestamp, so the time catches up even if the item is written all the time.
    fileprivate func successor(atMilliseconds now: UInt64) -> HybridTimestamp {
        let distance = UInt16(truncatingIfNeeded: now) &- UInt16(truncatingIfNeeded: rawValue)
        let isPassed = distance == 0 || distance > .max - Self.toleranceMilliseconds
        return advanced(by: isPassed ? 1 : UInt64(distance))
    }

    private func advanced(by distance: UInt64) -> HybridTimestamp {
        let (sum, overflows) = rawValue.addingReportingOverflow(distance)
        return HybridTimestamp(rawValue: overflows ? .max : sum)
    }
}
