/// Holds the background deletion of expired items after cluster time has leapt far ahead of the monotonic clock. Most
/// clocks then agree, but one time server may have set them all, and a single node has only its own. [Otherwise: the
/// clocks are 40 days ahead for ten seconds, and every item with a TTL of a month is gone.]
struct LeapWatch {
    static let leapMilliseconds: Int64 = 30 * 60_000
    static let holdMilliseconds: UInt64 = 10 * 60_000

    /// Cluster time minus the monotonic clock, at the last reading that was believed.
    private var believedOffset: Int64?
    /// The monotonic time of the first reading that was not believed; nil if the last one was.
    private var leaptAt: UInt64?

    /// Takes a reading of both clocks. Returns false after a leap, until the time is corrected or the hold has ended.
    mutating func believes(clusterMilliseconds: UInt64, monotonicMilliseconds now: UInt64) -> Bool {
        let offset: Int64 = Int64(clusterMilliseconds) - Int64(now)
        if let believedOffset, offset - believedOffset > Self.leapMilliseconds {
            let since: UInt64 = leaptAt ?? now
            leaptAt = since
            guard now - since >= Self.holdMilliseconds else { return false }
        }
        believedOffset = offset
        leaptAt = nil
        return true
    }

    /// Returns the latest expiry up to which items may be deleted now; nil if none may.
    mutating func passedExpiry(_ dependencies: MemberDependencies) -> Expiry? {
        guard let passed = dependencies.time.passedExpiry else { return nil }
        let isBelieved: Bool = believes(
            clusterMilliseconds: dependencies.time.milliseconds,
            monotonicMilliseconds: dependencies.clock.monotonicMilliseconds)
        return isBelieved ? passed : nil
    }
}
