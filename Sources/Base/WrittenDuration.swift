/// A duration as people write it: `500ms`, `1.5h`, `1h30m`, `90 minutes`, `2 days, 3 hours`, `12mo`.
///
/// Durations decide how long data are kept, so months and years are never shorter than in the calendar: a month has 31
/// days, and a year, or twelve months, has 366.
package struct WrittenDuration: Equatable, Sendable {
    /// The raw value is the length in milliseconds.
    package enum Unit: UInt64, Sendable {
        case millisecond = 1
        case second = 1_000
        case minute = 60_000
        case hour = 3_600_000
        case day = 86_400_000
        case week = 604_800_000
        case month = 2_678_400_000
        case year = 31_622_400_000
    }

    /// It can be 0, and it fits an `Int64`.
    package let milliseconds: UInt64
    /// True if the text is one number with the unit `m` or `M`. That means minutes, but people also use it for months.
    package let hasAmbiguousUnit: Bool

    /// `bareUnit` applies to a text that is only a number; if it is nil, such a text is refused. `M` is refused.
    package init(parsing text: String, bareUnit: Unit? = nil) throws(QuantityProblem) {
        var scanner = try QuantityScanner(text)
        var sum: UInt64 = 0
        var names: [String] = []
        repeat {
            if !names.isEmpty {
                scanner.take(",")
                scanner.take("and")
            }
            guard let number = try scanner.number() else { throw .noDuration }
            let name = scanner.unit()
            guard name != "M", name != "m" || names.last.flatMap(Unit.init(name:)) != .year else {
                throw .minutesOrMonths
            }
            let isBare = name.isEmpty && scanner.isAtEnd
            guard let unit = isBare && names.isEmpty ? bareUnit : Unit(name: name) else {
                throw isBare ? QuantityProblem.noUnit : QuantityProblem.noDuration
            }
            sum += try unit.milliseconds(of: number)
            guard sum <= Int64.max else { throw .tooLarge }
            names.append(name)
        } while !scanner.isAtEnd
        milliseconds = sum
        hasAmbiguousUnit = names == ["m"]
    }

    /// Reads an age, for a caller that looks at `hasAmbiguousUnit`: it also accepts `7d ago`, and `12M` as minutes.
    package init?(_ text: String) {
        var age = text[...]
        while age.last == " " { age.removeLast() }
        if age.hasSuffix("ago") { age.removeLast(3) }
        if age.last == "M", let minutes = try? Self(parsing: age.dropLast() + "m"), minutes.hasAmbiguousUnit {
            self = minutes
            return
        }
        guard let duration = try? Self(parsing: String(age)) else { return nil }
        self = duration
    }

    /// Returns a short text that reads back exactly, such as `35d` or `90m`.
    package static func text(milliseconds: UInt64) -> String {
        guard milliseconds > 0 else { return "0s" }
        let units: [(Unit, String)] = [(.day, "d"), (.hour, "h"), (.minute, "m"), (.second, "s")]
        let (unit, name) = units.first { milliseconds.isMultiple(of: $0.0.rawValue) } ?? (.millisecond, "ms")
        return "\(milliseconds / unit.rawValue)\(name)"
    }

    package func wholeSeconds() throws(QuantityProblem) -> UInt64 {
        guard milliseconds.isMultiple(of: 1_000) else { throw .fraction(of: "seconds") }
        return milliseconds / 1_000
    }
}

extension WrittenDuration.Unit {
    fileprivate init?(name: String) {
        switch name.lowercased() {
        case "ms", "msec", "msecs", "millis", "millisecond", "milliseconds": self = .millisecond
        case "s", "sec", "secs", "second", "seconds": self = .second
        case "m", "min", "mins", "minute", "minutes": self = .minute
        case "h", "hr", "hrs", "hour", "hours": self = .hour
        case "d", "day", "days": self = .day
        case "w", "wk", "wks", "week", "weeks": self = .week
        case "mo", "mos", "mon", "mons", "month", "months": self = .month
        case "y", "yr", "yrs", "year", "years": self = .year
        default: return nil
        }
    }

    fileprivate func milliseconds(of number: QuantityScanner.Number) throws(QuantityProblem) -> UInt64 {
        let (product, isExact) = try number.times(rawValue)
        guard isExact else { throw .fraction(of: "milliseconds") }
        guard self == .month else { return product }
        let (years, rest) = product.quotientAndRemainder(dividingBy: 12 * rawValue)
        return years * Self.year.rawValue + rest
    }
}
