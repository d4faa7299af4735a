internal import Base

/// Dates the points of an archive whose clocks were wrong for a while.
///
/// The numbers of the points have their true order, so a moment that is below the one before it shows a wrong clock.
/// Either the clocks were ahead until that **step back**, or they were behind after it. A leap forward of about the
/// same length tells which: it has begun the error, or has ended it. Each point gets the latest time at which it can
/// have been made, so a restore may get older items than it could, but no writes from after its time.
///
///     moments   10   20  1030   40   50   -940  -930   80
///     dates     10   20    40   40   50     70    80   80
package struct PointDates {
    /// The reader's own clock shows an error only if it is this far behind the newest point.
    private static let toleranceMilliseconds: Int64 = 300_000

    private let points: [ArchiveLink]
    /// For each point the latest time at which it can have been made. The last element is the present.
    private var dates: [Int64]

    package init(of index: ArchiveIndex, nowMilliseconds: UInt64) {
        points = index.points
        dates = points.map { Int64($0.momentMilliseconds) }
        let now = Int64(min(nowMilliseconds, 1 << 48))
        let newest = dates.last ?? now
        dates.append(newest - now > Self.toleranceMilliseconds ? now : max(now, newest))
        for position in dates.indices.dropFirst() where pause(before: position) < 0 { resolveStep(before: position) }
    }

    /// Returns the last point that was certainly not made after a time.
    package func point(atMilliseconds time: UInt64) -> ArchiveLink? {
        points.indices.last { dates[$0] <= Int64(clamping: time) }.map { points[$0] }
    }

    private func pause(before position: Int) -> Int64 { dates[position] - dates[position - 1] }

    private mutating func resolveStep(before step: Int) {
        let length = -pause(before: step)
        let earlierLeap = (1..<step).last { pause(before: $0) >= length }
        let laterLeap = (step + 1..<dates.count).first { pause(before: $0) >= length }
        let beginning = earlierLeap.flatMap { matches(leap: $0, step: step) ? $0 : nil }
        let end = laterLeap.flatMap { matches(leap: $0, step: step) ? $0 : nil }
        // If both leaps match, the clocks were right for most of the points.
        if let beginning, end.map({ step - beginning < $0 - step }) != false {
            for position in beginning..<step { dates[position] -= length }
        } else if let end {
            let leap = pause(before: end)
            for position in step..<end { dates[position] += leap }
        } else if laterLeap == nil {
            // The later points lead up to the present, so the earlier ones were ahead.
            for position in 0..<step { dates[position] = min(dates[position], dates[step]) }
        } else {
            // Nothing tells which clock was right. The points of the repeated times may be as late as the next other.
            let after = (step..<dates.count).first { dates[$0] > dates[step - 1] } ?? dates.count
            let latest = after < dates.count ? dates[after] : dates[step - 1]
            for position in step..<after { dates[position] = latest }
        }
    }

    /// Whether a leap is as long as a step back, apart from the ordinary pauses between points that both include.
    private func matches(leap: Int, step: Int) -> Bool {
        let length: Int64 = -pause(before: step)
        let neighbours: [Int] = [step - 1, step + 1, leap - 1, leap + 1]
        let pauses: [Int64] = neighbours.filter(dates.indices.dropFirst().contains).map(pause)
        let ordinary: Int64 = pauses.filter((0..<length).contains).max() ?? 0
        let tolerance: Int64 = length / 10 + 3 * ordinary
        return pause(before: leap) <= length + tolerance
    }
}
