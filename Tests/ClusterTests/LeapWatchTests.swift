import Testing

@testable import Maintenance

struct LeapWatchTests {
    private static let day: Int = 1_440

    /// Each reading has the minute of the monotonic clock, and the minutes by which cluster time is wrong.
    private func beliefs(_ readings: [(minute: Int, error: Int)]) -> [Bool] {
        var watch = LeapWatch()
        return readings.map { minute, error in
            watch.believes(
                clusterMilliseconds: UInt64(30_000_000 + minute + error) * 60_000,
                monotonicMilliseconds: UInt64(minute) * 60_000)
        }
    }

    @Test("A leap is believed after ten minutes") func lasting() {
        #expect(beliefs([(0, 0), (1, Self.day), (10, Self.day), (11, Self.day)]) == [true, false, false, true])
    }

    @Test("A correction ends the hold, and the next leap waits anew") func corrected() {
        #expect(beliefs([(0, 0), (1, Self.day), (2, 0), (20, Self.day)]) == [true, false, true, false])
    }

    @Test("A long stall, a small step and a leap back hold nothing") func harmless() {
        #expect(beliefs([(0, 0), (60_000, 0), (60_001, 30), (60_002, -Self.day)]) == [true, true, true, true])
    }
}
