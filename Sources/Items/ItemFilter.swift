/// The condition that a scan's parameter `filter` sets for items: comparisons that must all hold, such as
/// `/city eq "Rome" and /age ge 18`. Each has a JSON pointer (RFC 6901) to a value in the item, an operator, and a JSON
/// string, number, boolean or null. An item without that value fulfils no comparison except `exists false`.
package struct ItemFilter: Equatable, Sendable {
    package static let maximumTerms = 8

    fileprivate enum Operator: String {
        case eq, ne, lt, le, gt, ge, exists, prefix
    }

    fileprivate enum Value: Equatable {
        case string([UInt8])
        case number(JSONNumber)
        case flag(Bool)
        case null
        /// A JSON object or array. A filter can test whether such a value exists, but cannot compare it with another
        /// one.
        case other
    }

    fileprivate struct Term: Equatable, Sendable {
        let pointer: JSONPointer
        let comparison: Operator
        let operand: Value
    }

    private let terms: [Term]

    package init(parsing text: [UInt8]) throws(FilterError) {
        var terms: [Term] = []
        var rest = text[...]
        repeat {
            guard terms.count < Self.maximumTerms else { throw FilterError(rule: "too many terms") }
            terms.append(try Term(takingFrom: &rest))
        } while try Self.takeAnd(&rest)
        self.terms = terms
    }

    private static func takeAnd(_ rest: inout ArraySlice<UInt8>) throws(FilterError) -> Bool {
        guard let word = rest.takeWord() else { return false }
        guard word.elementsEqual("and".utf8) else { throw FilterError(rule: "terms are joined by \"and\"") }
        return true
    }

    /// Whether an item fulfils all comparisons of a scan's filter. `item` is the text of a JSON object.
    package func admits(_ item: [UInt8]) -> Bool {
        terms.allSatisfy { $0.admits(item[...]) }
    }
}

extension ItemFilter.Term {
    fileprivate init(takingFrom rest: inout ArraySlice<UInt8>) throws(FilterError) {
        guard let pointer = rest.takeWord().flatMap({ JSONPointer($0, allowsBareTilde: true) }) else {
            throw FilterError(rule: "a term begins with a pointer such as /age")
        }
        self.pointer = pointer
        let word = rest.takeWord().map { String(decoding: $0, as: UTF8.self) } ?? ""
        guard let comparison = ItemFilter.Operator(rawValue: word) else {
            throw FilterError(rule: "the operators are eq, ne, lt, le, gt, ge, prefix and exists")
        }
        self.comparison = comparison
        guard let operand = rest.takeJSONValue().flatMap(ItemFilter.Value.init), operand != .other else {
            throw FilterError(rule: "an operator is followed by a string in quotes, a number, true, false or null")
        }
        self.operand = operand
        switch (comparison, operand) {
        case (.exists, .flag), (.prefix, .string), (.eq, _), (.ne, _): break
        case (.lt, .string), (.le, .string), (.gt, .string), (.ge, .string): break
        case (.lt, .number), (.le, .number), (.gt, .number), (.ge, .number): break
        default: throw FilterError(rule: "\(word) cannot compare with such a value")
        }
    }

    fileprivate func admits(_ item: ArraySlice<UInt8>) -> Bool {
        guard let text = pointer.value(in: item) else { return comparison == .exists && operand == .flag(false) }
        if comparison == .exists { return operand == .flag(true) }
        guard let value = ItemFilter.Value(text) else { return false }
        switch comparison {
        case .eq: return value == operand
        case .ne: return value != operand
        case .prefix:
            guard case (.string(let value), .string(let operand)) = (value, operand) else { return false }
            return value.starts(with: operand)
        case .lt: return value.precedes(operand)
        case .ge: return value.isComparable(with: operand) && !value.precedes(operand)
        case .gt: return operand.precedes(value)
        case .le: return value.isComparable(with: operand) && !operand.precedes(value)
        case .exists: return true
        }
    }
}

extension ItemFilter.Value {
    /// Parses a JSON value so that a scan filter can compare it; nil if the text is malformed. Objects and arrays
    /// become `.other` without being checked.
    fileprivate init?(_ text: ArraySlice<UInt8>) {
        switch text.first {
        case UInt8(ascii: "\""):
            guard let string = jsonStringContent(text).map({ Array($0) }) else { return nil }
            self = .string(string)
        case UInt8(ascii: "{"), UInt8(ascii: "["): self = .other
        default:
            switch String(decoding: text, as: UTF8.self) {
            case "true": self = .flag(true)
            case "false": self = .flag(false)
            case "null": self = .null
            default:
                guard let number = JSONNumber(text) else { return nil }
                self = .number(number)
            }
        }
    }

    fileprivate func isComparable(with other: Self) -> Bool {
        switch (self, other) {
        case (.string, .string), (.number, .number): true
        default: false
        }
    }

    /// Whether this JSON value is less than `other`; false if they are not two strings or two numbers. Strings are
    /// compared as UTF-8 bytes, like keys.
    fileprivate func precedes(_ other: Self) -> Bool {
        switch (self, other) {
        case (.string(let one), .string(let other)): one.lexicographicallyPrecedes(other)
        case (.number(let one), .number(let other)): one < other
        default: false
        }
    }
}

extension ArraySlice<UInt8> {
    /// Removes and returns the next space-separated word of a scan's filter expression, such as `/age ge 18`. Returns
    /// nil if only spaces are left.
    fileprivate mutating func takeWord() -> ArraySlice<UInt8>? {
        self = drop { $0 == UInt8(ascii: " ") }
        guard !isEmpty else { return nil }
        let word = prefix { $0 != UInt8(ascii: " ") }
        self = self[word.endIndex...]
        return word
    }

    /// Removes the next JSON value from the text of a filter and returns it; nil if no valid JSON value follows.
    fileprivate mutating func takeJSONValue() -> ArraySlice<UInt8>? {
        self = drop { $0 == UInt8(ascii: " ") }
        let text = first == UInt8(ascii: "\"") ? takeQuoted() : takeWord()
        guard let text else { return nil }
        return JSONObject.isValue(text) ? text : nil
    }

    private mutating func takeQuoted() -> ArraySlice<UInt8>? {
        var nesting = JSONNesting()
        for index in indices {
            nesting.pass(self[index])
            guard nesting.isOutside else { continue }
            defer { self = self[(index + 1)...] }
            return self[...index]
        }
        return nil
    }
}

/// The rule that the text of a filter breaks.
package struct FilterError: Error {
    package let rule: String
}
