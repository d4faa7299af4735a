internal import Model

/// The value of `--ttl`: seconds, a number with a unit, or `none`.
package struct TTLOption {
    private static let units: [Character: UInt64] = ["s": 1, "m": 60, "h": 3_600, "d": 86_400]

    package let seconds: UInt32?

    package init?(argument: String) {
        let unit = argument.last.flatMap { Self.units[$0] }
        seconds = UInt32(argument.dropLast(unit == nil ? 0 : 1)).flatMap { UInt32(exactly: UInt64($0) * (unit ?? 1)) }
        guard argument == "none" || seconds.map(Lifetime.allowedSeconds.contains) == true else { return nil }
    }
}

extension Call {
    package func expiring(after ttl: TTLOption?) -> Call {
        var call = self
        call.addParameter("ttl", ttl.map { $0.seconds.map(String.init) ?? "none" })
        return call
    }
}
