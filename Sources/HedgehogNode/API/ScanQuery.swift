internal import Base
internal import Cluster
internal import HTTP
internal import Storage

/// The parameters of a scan, parsed from the request's query string.
struct ScanQuery {
    static let standardLimit = 1000
    static let maximumLimit = 10_000

    var limit: Int
    var prefix: [UInt8] = []
    var start: [UInt8]?
    var end: [UInt8]?
    /// The key after which the scan continues, which is the last key of the previous page; nil for the first page.
    var after: [UInt8]?
    var keysOnly = false
    var reverse = false
    /// Whether the answer to the scan includes the version of each item and the time of its last write.
    var versions = false
    /// The condition that an item must fulfil to be returned by the scan; nil if the scan returns all items.
    var filter: ItemFilter?

    /// Parses the query parameters of a scan. `cursor` is the name of the parameter that says where the scan continues.
    init(_ query: Query, cursor: StaticString = "after") throws(Failure) {
        limit = try query.limit(default: Self.standardLimit, maximum: Self.maximumLimit)
        prefix = try Self.bound("prefix", query) ?? []
        start = try Self.bound("start", query)
        end = try Self.bound("end", query)
        if let text = try query.single(cursor) { after = try ScanCursor(parsing: text, of: cursor).key }
        keysOnly = try query.flag("keys_only")
        reverse = try query.flag("reverse")
        versions = try query.flag("versions")
        filter = try query.single("filter").map { (text) throws(Failure) in try ItemFilter(parsing: text) }
    }

    func request(for table: TableState) -> PageRequest {
        var request = PageRequest(table: table)
        request.prefix = prefix
        request.start = start
        request.end = end
        request.after = after
        request.reverse = reverse
        request.keysOnly = keysOnly && filter == nil
        request.limit = limit
        return request
    }

    /// Returns a bound of a scan (`prefix`, `start` or `end`), or nil if it is absent. Throws if it is longer than any
    /// key, because such a bound is a mistake.
    private static func bound(_ name: StaticString, _ query: Query) throws(Failure) -> [UInt8]? {
        guard let bound = try query.single(name) else { return nil }
        guard bound.count <= ItemKey.maximumBytes else {
            throw .parameterTooLong("\(name)", bytes: bound.count, maximum: ItemKey.maximumBytes)
        }
        return bound
    }
}

/// The position at which a scan continues: after a key, in the direction of the scan. It refers to no page or snapshot,
/// so it stays valid across restarts and while items are written and deleted.
struct ScanCursor {
    private static let format = UInt8(ascii: "1")

    let key: [UInt8]

    init(key: [UInt8]) {
        self.key = key
    }

    /// Parses the cursor of a scan: one digit for the cursor's format, then the key in hexadecimal. Throws if the text
    /// is not a valid cursor.
    init(parsing text: [UInt8], of parameter: StaticString = "after") throws(Failure) {
        guard text.first == Self.format, text.count % 2 == 1, text.count > 1,
            let key = Array(lowercaseHex: text.dropFirst()), key.count <= ItemKey.maximumBytes
        else {
            throw .badParameter(
                "\(parameter)", given: text, allowed: #"a cursor from "next" of an earlier page"#)
        }
        self.key = key
    }

    func append(to bytes: inout [UInt8]) {
        bytes.append(Self.format)
        for byte in key { bytes.appendHex(UInt64(byte), digitCount: 2) }
    }
}

extension Array where Element == UInt8 {
    /// Decodes bytes from text that has two lowercase hexadecimal digits for each byte. Nil if the text has another
    /// form.
    fileprivate init?(lowercaseHex digits: ArraySlice<UInt8>) {
        self = []
        var rest = digits
        while let high = rest.popFirst() {
            guard let low = rest.popFirst(), let byte = byte(high, low) else { return nil }
            append(byte)
        }
    }
}

private func byte(_ high: UInt8, _ low: UInt8) -> UInt8? {
    guard let high = nibble(high), let low = nibble(low) else { return nil }
    return high << 4 | low
}

private func nibble(_ digit: UInt8) -> UInt8? {
    switch digit {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
    case UInt8(ascii: "a")...UInt8(ascii: "f"): digit - UInt8(ascii: "a") + 10
    default: nil
    }
}

extension Query {
    /// Returns the value of a query parameter, or nil if it is absent. Throws if it is repeated.
    func single(_ name: StaticString) throws(Failure) -> [UInt8]? {
        switch values(of: name) {
        case .absent: return nil
        case .single(let value): return value
        case .repeated: throw .badParameter("\(name)", given: nil, allowed: "one value")
        }
    }

    /// Returns the value of a query parameter that is true or false; false if it is absent.
    func flag(_ name: StaticString) throws(Failure) -> Bool {
        guard let text = try single(name) else { return false }
        switch String(repairing: text.span) {
        case "true", "1": return true
        case "false", "0": return false
        default: throw .badParameter("\(name)", given: text, allowed: "true or false")
        }
    }

    /// Returns the query parameter `limit`, the most elements that an answer may list, or `standard` if the parameter
    /// is absent.
    func limit(default standard: Int, maximum: Int) throws(Failure) -> Int {
        try number("limit", default: standard, maximum: maximum)
    }

    /// Returns the query parameter `name` as an integer, or `standard` if it is absent. Throws unless the value is a
    /// whole number from 1 to `maximum`.
    func number(_ name: StaticString, default standard: Int, maximum: Int) throws(Failure) -> Int {
        guard let text = try single(name) else { return standard }
        // A numeric query parameter must consist of digits only. This is checked before parsing, because Swift's `Int`
        // would also accept a sign, as in `+5`.
        guard text.allSatisfy((UInt8(ascii: "0")...UInt8(ascii: "9")).contains),
            let limit = Int(String(repairing: text.span)), (1...maximum).contains(limit)
        else {
            throw .badParameter("\(name)", given: text, allowed: "a whole number from 1 to \(maximum)")
        }
        return limit
    }
}
