internal import Recording

extension SettingSources {
    /// Returns nil if `--history-size` is not given.
    package func historyBytes() throws(ConfigurationError) -> UInt64? {
        guard isGiven(.historySize) else { return nil }
        let range = RecordingLimits.smallestBytes...RecordingLimits.largestBytes
        let allowed = "0, or \(ByteSize.allowed) from \(range.lowerBound) to \(range.upperBound) bytes"
        let bytes: Int = try value(.historySize, default: 0, allowed: allowed) { text in
            ByteSize(text).flatMap { $0.bytes == 0 || range.contains($0.bytes) ? $0.bytes : nil }
        }
        return UInt64(bytes)
    }
}
