/// Flow control for client writes from this node to one replica. It counts and limits the bytes that were sent but not
/// answered yet. The faster the replica has answered so far, the higher the limit is.
struct ReplicaWindow {
    private(set) var occupiedBytes = 0
    private var rate = DrainRate()
    private var answeredNanoseconds: UInt64 = 0
    private let limits: WriteLimits

    init(_ limits: WriteLimits) {
        self.limits = limits
    }

    mutating func enter(_ bytes: Int, nowNanoseconds now: UInt64) {
        if occupiedBytes == 0 {
            rate.start(nowNanoseconds: now)
            answeredNanoseconds = now
        }
        occupiedBytes += bytes
    }

    /// Subtracts the size of one write from the total size of the writes in flight to the replica. Called when the
    /// replica has answered the write, or when this node stops waiting for the answer.
    mutating func leave(_ bytes: Int, isAnswered: Bool, nowNanoseconds now: UInt64) {
        precondition(bytes <= occupiedBytes, "a write has left the window of a replica that it had not entered")
        occupiedBytes -= bytes
        rate.count(isAnswered ? bytes : 0, nowNanoseconds: now)
        if isAnswered { answeredNanoseconds = now }
        if occupiedBytes == 0 { rate.stop() }
    }

    func bytesPerSecond(nowNanoseconds now: UInt64) -> Double? { rate.bytesPerSecond(nowNanoseconds: now) }

    func limitBytes(nowNanoseconds now: UInt64) -> Int {
        guard let rate = bytesPerSecond(nowNanoseconds: now) else { return limits.minimumWindowBytes }
        let bytes = min(rate * WriteLimits.drainSeconds, Double(limits.maximumWindowBytes))
        return max(Int(bytes), limits.minimumWindowBytes)
    }

    /// Whether a write of this size keeps the replica within its limit for the bytes of unanswered writes. True for any
    /// size if the replica has no unanswered write.
    func hasRoom(for bytes: Int, nowNanoseconds now: UInt64) -> Bool {
        occupiedBytes == 0 || occupiedBytes + bytes <= limitBytes(nowNanoseconds: now)
    }

    /// Whether the replica has stopped answering writes, or is much slower than the other replicas. `usualRate` is the
    /// write throughput of the other replicas, in bytes per second.
    func isBehind(usualRate: Double?, nowNanoseconds now: UInt64) -> Bool {
        guard occupiedBytes > 0 else { return false }
        if now.subtractingToZero(answeredNanoseconds) >= WriteLimits.stallNanoseconds { return true }
        guard let usualRate, let rate = bytesPerSecond(nowNanoseconds: now) else { return false }
        return rate * WriteLimits.slownessFactor < usualRate
    }
}
