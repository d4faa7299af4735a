/// One request for one key, as its client observed it. Times are in microseconds of one clock for all clients.
package struct HistoryOperation: Equatable, Sendable {
    package enum Action: Equatable, Sendable {
        /// A put of the given value. No two writes of a key may have the same value, so that the value of a read
        /// identifies the write that it found.
        case put(String)
        case delete
        /// A read, with the value that it found; nil if there was no item. A DELETE that found no item counts as a read
        /// of nil.
        case read(String?)
        /// A conditional write that replaced the value `from` by `to`, with no other write between them; nil stands for
        /// no item. The values must be unique, like those of puts.
        case change(from: String?, to: String?)
        /// A conditional write in a test history that appends the given text to the item's value; the resulting value
        /// is unknown. No other write may append the same text, so that later reads show whether this write took
        /// effect.
        case append(String)
    }

    package enum Outcome: Equatable, Sendable {
        case done
        /// The operation was rejected: it has had no effect and never will.
        case notApplied
        /// The operation got no answer, or one that reports an unknown outcome: a write may or may not take effect. A
        /// read with this outcome says nothing about the item.
        case unknown
    }

    package let client: Int
    package let called: UInt64
    /// The time at which the operation was answered; nil if it never was.
    package let returned: UInt64?
    package let action: Action
    package let outcome: Outcome
    package let isStrong: Bool

    package init(
        client: Int, called: UInt64, returned: UInt64?, action: Action, outcome: Outcome, isStrong: Bool
    ) {
        self.client = client
        self.called = called
        self.returned = returned
        self.action = action
        self.outcome = outcome
        self.isStrong = isStrong
    }
}

extension HistoryOperation {
    /// Whether the operation can only take effect while the item has the given value, because it is a read that
    /// returned this value or a conditional write that replaced it. Nil stands for no item.
    func requires(_ value: String?) -> Bool {
        switch action {
        case .read(let found): found == value
        case .change(let from, _): from == value
        case .put, .delete, .append: false
        }
    }

    var isRead: Bool {
        if case .read = action { true } else { false }
    }

    /// Whether the write must take effect between its call and its return: true for an acknowledged strong write.
    ///
    /// All other writes may take effect at any time after their call, or never. An eventual write may also seem to
    /// precede strong writes that were acknowledged before it was sent, because versions decide the order of writes.
    /// But no read that returned before the eventual write was sent may return its value.
    var mustTakeEffect: Bool { isStrong && outcome == .done && returned != nil }

    /// The operation as it was known at `time`, for the check of a history that ends then: without its answer if that
    /// came later. Nil if the operation was called later.
    func truncated(at time: UInt64) -> HistoryOperation? {
        if called > time { return nil }
        if let returned, returned <= time { return self }
        return HistoryOperation(
            client: client, called: called, returned: nil, action: action,
            outcome: outcome == .notApplied ? .notApplied : .unknown, isStrong: isStrong)
    }
}

extension HistoryOperation: CustomStringConvertible {
    package var description: String {
        let end = returned.map(Self.milliseconds) ?? "never"
        let kind = isStrong ? "strong" : "eventual"
        return "\(Self.milliseconds(called)) .. \(end)  client \(client)  \(kind) \(actionDescription)"
    }

    private var actionDescription: String {
        switch (action, outcome) {
        case (.put(let value), _): "put \(value): \(outcome)"
        case (.delete, _): "delete: \(outcome)"
        case (.change(let from, let to), _): "change of \(from ?? "no item") to \(to ?? "no item"): \(outcome)"
        case (.append(let text), _): "append of \(text): \(outcome)"
        case (.read(let value), .done): "read: \(value ?? "no item")"
        case (.read, _): "read: \(outcome)"
        }
    }

    private static func milliseconds(_ microseconds: UInt64) -> String {
        let fraction = String(microseconds % 1000)
        let padding = String(repeating: "0", count: 3 - fraction.count)
        return "\(microseconds / 1000).\(padding)\(fraction) ms"
    }
}

extension HistoryOperation.Outcome: CustomStringConvertible {
    package var description: String {
        switch self {
        case .done: "done"
        case .notApplied: "not applied"
        case .unknown: "unknown"
        }
    }
}
