// Lifetimes and expiries as requests and answers write them. 0 is no TTL: a client that has computed it wants the item
// gone, while another takes it for "never".

extension Lifetime {
    private static let allowed: String = "a whole number of seconds from 1 to \(allowedSeconds.upperBound), or none"

    /// Returns nil if the query has neither `ttl` nor `expires_at`.
    init?(in query: Query) throws(Failure) {
        if let text = try query.single("expires_at") {
            guard try query.single("ttl") == nil, let expiry = Expiry(timestamp: text[...]) else {
                throw .badParameter(
                    "expires_at", given: text, allowed: "without ttl, a time such as 2030-01-31T12:00:00Z")
            }
            self = .until(expiry)
            return
        }
        guard let text = try query.single("ttl") else { return nil }
        guard let lifetime = Self.parse(text[...], never: "none") else {
            throw .badParameter("ttl", given: text, allowed: Self.allowed + ",")
        }
        self = lifetime
    }

    /// Takes the members `ttl` and `expires_at` of a JSON object. Returns nil if each is absent or null.
    init?(ttl: ArraySlice<UInt8>?, expiresAt: ArraySlice<UInt8>? = nil) throws(Failure) {
        switch (ttl?.unlessNull, expiresAt?.unlessNull) {
        case (nil, nil): return nil
        case (_?, _?): throw Failure(.invalidBody, #""ttl" and "expires_at" exclude each other"#)
        case (let text?, nil):
            guard let lifetime = Self.parse(text, never: #""none""#) else {
                throw Failure(.invalidBody, #""ttl" is \#(Self.allowed.dropLast(4))"none""#)
            }
            self = lifetime
        case (nil, let text?):
            guard let expiry = jsonStringContent(text).flatMap(Expiry.init(timestamp:)) else {
                throw Failure(
                    .invalidBody, #""expires_at" is a time such as "2030-01-31T12:00:00Z", from 1970 to 2499"#)
            }
            self = .until(expiry)
        }
    }

    private static func parse(_ text: ArraySlice<UInt8>, never: String) -> Lifetime? {
        if text.elementsEqual(never.utf8) { return .until(.never) }
        guard let seconds = text.wholeNumber.flatMap(UInt32.init(exactly:)), allowedSeconds.contains(seconds) else {
            return nil
        }
        return .seconds(seconds)
    }
}

extension Expiry {
    /// Parses a time of RFC 3339. Digits beyond the millisecond are dropped.
    init?(timestamp: ArraySlice<UInt8>) {
        var rest = timestamp
        func number(_ digits: Int, below limit: UInt64, after signs: String = "") -> UInt64? {
            guard signs.isEmpty || rest.popFirst().map(signs.utf8.contains) == true, rest.count >= digits else {
                return nil
            }
            defer { rest.removeFirst(digits) }
            return rest.prefix(digits).wholeNumber.flatMap { $0 < limit ? $0 : nil }
        }
        guard let year = number(4, below: 2_500), let month = number(2, below: 13, after: "-"),
            let day = number(2, below: 32, after: "-"), let hour = number(2, below: 24, after: "Tt "),
            let minute = number(2, below: 60, after: ":"), let second = number(2, below: 61, after: ":"),
            let days = CivilDate.daysSince1970(year: year, month: month, day: day)
        else { return nil }
        var time = (((days * 24 + hour) * 60 + minute) * 60 + second) * 1_000
        if rest.first == UInt8(ascii: ".") {
            let fraction = rest.dropFirst().prefix { $0 &- UInt8(ascii: "0") < 10 }
            guard !fraction.isEmpty else { return nil }
            time += (fraction + "00".utf8).prefix(3).wholeNumber ?? 0
            rest = rest[fraction.endIndex...]
        }
        if !rest.elementsEqual("Z".utf8), !rest.elementsEqual("z".utf8) {
            let isAhead = rest.first == UInt8(ascii: "+")
            guard let hours = number(2, below: 24, after: "+-"), let minutes = number(2, below: 60, after: ":"),
                rest.isEmpty
            else { return nil }
            let offset = (hours * 60 + minutes) * 60_000
            time = isAhead ? time.subtractingToZero(offset) : time + offset
        }
        self.init(milliseconds: time)
    }

    func appendTimestamp(to bytes: inout [UInt8]) {
        bytes.appendTimestamp(wallNanoseconds: min(milliseconds, .max / 1_000_000) * 1_000_000)
    }
}

extension [UInt8] {
    mutating func appendFields(_ version: Version, _ expiry: Expiry) {
        appendETag(version)
        guard expiry != .never else { return }
        append("X-Expires-At: ")
        expiry.appendTimestamp(to: &self)
        append("\r\n")
    }
}

extension JSONWriter {
    mutating func expiry(_ expiry: Expiry) {
        if expiry != .never { member("expires_at") { $0.plain(expiry.appendTimestamp) } }
    }
}

extension ArraySlice<UInt8> {
    var unlessNull: Self? { elementsEqual("null".utf8) ? nil : self }

    /// Nil unless these are decimal digits.
    var wholeNumber: UInt64? {
        allSatisfy { $0 &- UInt8(ascii: "0") < 10 } ? UInt64(String(decoding: self, as: UTF8.self)) : nil
    }
}
