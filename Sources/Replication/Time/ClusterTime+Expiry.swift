// Expiry goes by cluster time, and only while most members' clocks agree with it. [Otherwise: one clock that is a year
// ahead deletes everything.]
extension ClusterTime {
    private var isTrusted: Bool { isAgreed || PlantedFault.expiryByOwnClock.isPlanted }

    /// The latest expiry that has passed; nil while the time is uncertain.
    package var passedExpiry: Expiry? {
        let now = milliseconds
        return isTrusted ? Expiry(milliseconds: min(now, openGap?.safeMilliseconds ?? now)) : nil
    }

    /// Whether the expiry has passed by this node's time, which may be uncertain.
    func isDue(_ expiry: Expiry) -> Bool { expiry != .never && expiry.milliseconds <= milliseconds }

    package func hasPassed(_ expiry: Expiry) -> Bool { isDue(expiry) && passedExpiry.map { expiry <= $0 } == true }

    /// Returns the row as it is now: an item that is due becomes its tombstone. Returns nil if that cannot be told.
    func current(_ row: StoredItem) -> StoredItem? {
        guard !row.isTombstone, isDue(row.expiry) else { return row }
        // [Otherwise: the write of a committed transaction vanishes with the old item.]
        guard row.intent == nil || PlantedFault.intentExpires.isPlanted else { return row }
        return hasPassed(row.expiry) ? row.expired : nil
    }

    /// Like `current`, but an item stays while only an unconfirmed gap makes it due.
    func eventual(_ row: StoredItem) -> StoredItem? { current(row.withoutIntent) ?? (isTrusted ? row : nil) }

    /// Returns when an item that is written now expires; nil if that depends on a time that is uncertain.
    func expiry(after lifetime: Lifetime, in table: TableState, replacing base: StoredItem? = nil) -> Expiry? {
        var seconds = table.options.ttlSeconds
        switch lifetime {
        case .standard: break
        case .kept: if let base = base?.live { return base.expiry }
        case .seconds(let given): seconds = given
        case .until(let expiry): return expiry
        }
        guard let seconds else { return .never }
        let end = min(milliseconds + UInt64(seconds) * 1_000, WireLimits.wallMilliseconds)
        return isTrusted ? Expiry(milliseconds: end) : nil
    }
}

extension OperationContext {
    /// Returns true and calls `retry` a little later if a gap of the clock is just being confirmed.
    func waitsForTime(then retry: @escaping () -> Void) -> Bool {
        guard services.time.awaitsConfirmation else { return false }
        scheduler.resume(afterMilliseconds: 1, retry)
        return true
    }
}

extension Unavailable.Reason {
    static let uncertainTime: Self = .clock(
        "cluster time is uncertain, and expiry depends on it: the clocks of most members must be known and agree")
}
