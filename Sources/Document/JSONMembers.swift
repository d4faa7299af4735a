/// Finds members of a JSON object in its text and returns each value as its original bytes. A JSON parser would lose
/// large numbers and the order of names, but an item must be stored and printed exactly as it was sent. The text must
/// have been validated before. Invalid text yields nil or a wrong value, but never crashes the process.
package struct JSONMembers {
    /// All members of the JSON object in their order: each name as its text with the quotes, and the text of its value.
    package private(set) var all: [(quotedName: ArraySlice<UInt8>, value: ArraySlice<UInt8>)] = []

    package init(_ text: ArraySlice<UInt8>) {
        var scanner = JSONScanner(text)
        guard scanner.take(UInt8(ascii: "{")) else { return }
        while let name = scanner.takeValue(), scanner.take(UInt8(ascii: ":")), let value = scanner.takeValue() {
            all.append((name, value))
            guard scanner.take(UInt8(ascii: ",")) else { break }
        }
    }

    /// The names of all members in their order, without quotes and escapes.
    package var names: [String] { all.map { jsonString($0.quotedName) ?? "" } }

    /// The value of the member `name`. If the object repeats the name, the last value counts, as it does in the JSON
    /// parsers of most clients.
    package subscript(_ name: String) -> ArraySlice<UInt8>? { value(named: name.utf8) }

    func value(named name: some Collection<UInt8>) -> ArraySlice<UInt8>? {
        all.last { isJSONString($0.quotedName, of: name) }?.value
    }
}

/// Returns the text of each element of a JSON array, which must have been validated before; nil if the text is not an
/// array.
package func jsonElements(of text: ArraySlice<UInt8>) -> [ArraySlice<UInt8>]? {
    var elements: [ArraySlice<UInt8>] = []
    var scanner = JSONScanner(text)
    guard scanner.take(UInt8(ascii: "[")) else { return nil }
    while let element = scanner.takeValue() {
        elements.append(element)
        guard scanner.take(UInt8(ascii: ",")) else { break }
    }
    return elements
}

/// Tracks, byte by byte, whether JSON text is inside a string and how deep objects and arrays are nested, to find the
/// end of a value.
package struct JSONNesting {
    package private(set) var depth = 0
    package private(set) var isInString = false
    private var isEscaped = false

    package init() {}

    package var isOutside: Bool { depth == 0 && !isInString }

    package mutating func pass(_ byte: UInt8) {
        if isInString {
            if isEscaped {
                isEscaped = false
            } else if byte == UInt8(ascii: "\\") {
                isEscaped = true
            } else if byte == UInt8(ascii: "\"") {
                isInString = false
            }
            return
        }
        switch byte {
        case UInt8(ascii: "\""): isInString = true
        case UInt8(ascii: "{"), UInt8(ascii: "["): depth += 1
        case UInt8(ascii: "}"), UInt8(ascii: "]"): depth = max(0, depth - 1)
        default: break
        }
    }
}
