/// All operations on one key, and the check of the consistency guarantees: the strong operations are linearizable,
/// where eventual writes may take effect at any time or never; and an eventual read returns a value that some write of
/// the key wrote before the read returned.
package struct KeyHistory: Sendable {
    package let key: String
    package private(set) var operations: [HistoryOperation]

    package init(key: String, operations: [HistoryOperation] = []) {
        self.key = key
        self.operations = operations
    }

    package mutating func append(_ operation: HistoryOperation) {
        operations.append(operation)
    }

    /// The number of strongly consistent operations on this key that completed successfully. They are checked for
    /// linearizability.
    package var strongCount: Int {
        operations.count { $0.isStrong && $0.outcome == .done }
    }

    /// The first violation of the consistency guarantees; nil when the history satisfies them.
    package func violation() -> Violation? {
        if let duplicates { return Violation(.duplicateValue, key: key, counterexample: duplicates) }
        let operations = AppendedText.resolve(operations)
        if let impossible = Self.impossibleRead(in: operations, of: key) { return impossible }
        switch LinearizationSearch.verdict(on: ReducedHistory(operations)) {
        case .linearizable: return nil
        case .undecided: return Violation(.undecided, key: key, counterexample: [])
        case .notLinearizable:
            let counterexample = CounterexampleMinimizer.minimize(operations)
            return Violation(.notLinearizable, key: key, counterexample: counterexample)
        }
    }

    static func isLinearizable(_ operations: [HistoryOperation]) -> Bool {
        LinearizationSearch.verdict(on: ReducedHistory(operations)) != .notLinearizable
    }

    /// Two recorded puts that wrote the same value to this key; nil if there are none. The linearizability check
    /// requires unique values, to tell which put each read has observed.
    private var duplicates: [HistoryOperation]? {
        var writers: [String: HistoryOperation] = [:]
        for operation in operations {
            guard case .put(let value) = operation.action else { continue }
            if let first = writers.updateValue(operation, forKey: value) { return [first, operation] }
        }
        return nil
    }

    /// Looks for a read that returned a value which no write of the key can have stored by that time. Such a read is a
    /// violation even under eventual consistency. Returns nil if there is none.
    private static func impossibleRead(in operations: [HistoryOperation], of key: String) -> Violation? {
        var writers: [String: HistoryOperation] = [:]
        for operation in operations {
            switch operation.action {
            case .put(let value), .change(_, let value?): writers[value] = operation
            case .delete, .read, .change, .append: break
            }
        }
        let texts = Set(operations.compactMap(AppendedText.text))
        for operation in operations where operation.outcome == .done {
            guard let value = operation.foundValue else { continue }
            guard let writer = writers[value] else {
                // A coordinator may retry an append on a newer value: the first attempt writes "a+x" to too few
                // replicas, and the second writes "b+x". Only "b+x" takes effect, but an eventually consistent read is
                // allowed to return "a+x".
                if !operation.isStrong, texts.contains(AppendedText.last(of: value)) { continue }
                return Violation(.valueNeverWritten, key: key, counterexample: [operation])
            }
            if writer.outcome == .notApplied {
                return Violation(.rejectedWriteRead, key: key, counterexample: [writer, operation])
            }
            if let returned = operation.returned, writer.called > returned {
                return Violation(.readBeforeWrite, key: key, counterexample: [operation, writer])
            }
        }
        return nil
    }
}

extension HistoryOperation {
    /// The value that a read has returned, or that a conditional write has replaced. Some write of the key must have
    /// written it before. Nil for an absent item and for all other operations.
    fileprivate var foundValue: String? {
        switch action {
        case .read(let value), .change(let value, _): value
        case .put, .delete, .append: nil
        }
    }
}

/// A consistency guarantee that the history of a key violates, with the few operations that prove it.
package struct Violation: Equatable, Sendable {
    package enum Kind: String, Sendable {
        case notLinearizable = "the strong operations are not linearizable"
        case valueNeverWritten = "a read returned a value that was never written to this key"
        case readBeforeWrite = "a read returned a value before the put of it was sent"
        case rejectedWriteRead = "a read returned the value of a put that was answered as not applied"
        case duplicateValue = "invalid history: a value was put twice"
        case undecided = "undecided: the search for a linearization exceeded its limit"
    }

    package let kind: Kind
    package let key: String
    package let counterexample: [HistoryOperation]

    init(_ kind: Kind, key: String, counterexample: [HistoryOperation]) {
        self.kind = kind
        self.key = key
        self.counterexample = counterexample
    }
}

extension Violation: CustomStringConvertible {
    package var description: String {
        let lines = counterexample.map { "  \($0)" }
        return (["key \(key): \(kind.rawValue)"] + lines).joined(separator: "\n")
    }
}
