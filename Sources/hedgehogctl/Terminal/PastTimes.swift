internal import ArgumentParser
internal import Control
internal import Recording

#if canImport(Glibc)
internal import Glibc
#else
internal import Darwin
#endif

extension LocalZone {
    /// The zone of this machine, or that of the variable TZ.
    static let system: LocalZone = LocalZone { seconds in
        var instant = time_t(seconds)
        var parts = tm()
        guard localtime_r(&instant, &parts) != nil, let name = parts.tm_zone else { return (0, "UTC") }
        return (parts.tm_gmtoff, String(cString: name))
    }

    /// Shows a time of an answer in this zone.
    func text(ofTimestamp timestamp: String) -> String { milliseconds(ofTimestamp: timestamp).map(text) ?? timestamp }

    func milliseconds(ofTimestamp timestamp: String) -> UInt64? {
        try? WrittenTime(timestamp, now: .max, zone: nil).milliseconds
    }
}

/// The time of this machine, rounded up to a second, so that the time of a moment ago is never in the future.
func presentMilliseconds() -> UInt64 {
    var now = timespec()
    clock_gettime(CLOCK_REALTIME, &now)
    return UInt64(clamping: now.tv_sec + 1) * 1_000
}

func pastTime(_ text: String, option: String, now: UInt64 = presentMilliseconds()) throws -> UInt64 {
    try writtenTime(text, option: option, now: now).milliseconds
}

func pastRange(since: String, until: String?, now: UInt64 = presentMilliseconds()) throws -> TimeRange {
    let start = try pastTime(since, option: "--since", now: now)
    let end = try pastTime(until ?? "now", option: "--until", now: now)
    guard start <= end else {
        let zone = LocalZone.system
        throw ValidationError("--since (\(zone.text(start))) is later than --until (\(zone.text(end)))")
    }
    return start...end
}

private func writtenTime(_ text: String, option: String, now: UInt64) throws -> WrittenTime {
    do {
        return try WrittenTime(text, now: now, zone: .system)
    } catch {
        throw ValidationError("\(option): \"\(printable(text))\" \(error)")
    }
}

extension Call {
    /// A distance from now is sent as such, so that it does not depend on the clock of this machine.
    mutating func addTime(_ name: String, _ text: String?) throws {
        guard let text else { return }
        let time = try writtenTime(text, option: "--" + name, now: presentMilliseconds())
        addParameter(name, time.isRelative ? text : WrittenTime.timestamp(time.milliseconds))
        timeoutMilliseconds = ControlLimits.historyTimeoutMilliseconds
    }
}
