internal import Backups
internal import Base

/// The options `--keep-all`, `--keep-hourly` and `--keep-daily`, as far as they are given.
struct GivenRetention: Sendable {
    struct Resolution {
        var spans: ArchiveRetention.Spans = ArchiveRetention.Spans()
        /// Why this process must not thin; nil if it may.
        var ambiguity: String?
    }

    private static let minuteMilliseconds: UInt64 = 60_000
    private static let monthMilliseconds: UInt64 = 31 * ArchiveRetention.dayMilliseconds

    /// Each text is a valid duration.
    var all: String?
    var hourly: String?
    var daily: String?

    /// The unit `m` means minutes, but people also write it for months. It is in doubt as a capital, and where minutes
    /// make no sense: below one period of the hourly or daily points, or where all points have been kept for two days
    /// or more. Such a value stops thinning, and is stored as months, so that a later run without it erases nothing.
    func resolved(against retention: ArchiveRetention) -> Resolution {
        let stored = retention.spans
        var resolution = Resolution()
        func span(_ text: String?, _ stored: UInt64?, _ option: String, plausibleFrom least: UInt64) -> UInt64? {
            guard let text, let given = WrittenDuration(text) else { return nil }
            let isImplausible = given.milliseconds < least || text.contains("M")
            guard given.hasAmbiguousUnit, isImplausible else { return given.milliseconds }
            let number = max(given.milliseconds / Self.minuteMilliseconds, 1)
            resolution.ambiguity =
                "\(option) \(text) may mean minutes or months; write \(number)mo for months, or \(number)min"
            return max(number * Self.monthMilliseconds, stored ?? 0)
        }
        let hour = ArchiveRetention.hourMilliseconds
        let day = ArchiveRetention.dayMilliseconds
        let keepsAllLong = retention.allMilliseconds ?? 0 >= 2 * day
        let allSpan = span(all, retention.allMilliseconds, "--keep-all", plausibleFrom: keepsAllLong ? hour : 0)
        let hourlySpan = span(hourly, stored.hourlyMilliseconds, "--keep-hourly", plausibleFrom: hour)
        let dailySpan = span(daily, stored.dailyMilliseconds, "--keep-daily", plausibleFrom: day)
        resolution.spans.allMilliseconds = allSpan
        resolution.spans.hourlyMilliseconds = hourlySpan
        resolution.spans.dailyMilliseconds = dailySpan
        return resolution
    }
}

extension ArchiveRetention.Spans {
    /// The options that would set the known spans.
    var options: String {
        let named = [("all", allMilliseconds), ("hourly", hourlyMilliseconds), ("daily", dailyMilliseconds)]
        return named.compactMap { name, span in span.map { "--keep-\(name) \(WrittenDuration.text(milliseconds: $0))" }
        }
        .joined(separator: " ")
    }
}
