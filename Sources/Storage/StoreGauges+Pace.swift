extension StoreGauges {
    /// The first rate applies from so many files on, and each further file takes the next.
    private static let pacedLevelZeroFiles: UInt64 = 12
    private static let mebibytesPerSecond: [Int] = [64, 48, 32, 16, 8, 5, 3, 2, 1]

    /// The rate to which bulk writes should slow down while compactions are behind; nil if they are not. [Otherwise: an
    /// import of unsorted keys into a large store fills level 0, and RocksDB stops all writes for many seconds.]
    package var bulkBytesPerSecond: Int? {
        guard mostLevelZeroFiles >= Self.pacedLevelZeroFiles else { return nil }
        let step = min(Int(mostLevelZeroFiles - Self.pacedLevelZeroFiles), Self.mebibytesPerSecond.count - 1)
        return Self.mebibytesPerSecond[step] << 20
    }
}
