/// The history of a key, reduced to the operations that the search for a linearization has to bring into an order.
/// Eventual writes and writes of unknown outcome need not take effect:
///
/// - A put of this kind is left out if no strong read returned its value. The other operations stay linearizable.
/// - If a strong read returned its value, the put must take effect before the first of these reads returned. The
///   search need not try to place it before the first of them was called.
/// - A delete of this kind is kept as its call time only, in a list of optional deletes.
struct ReducedHistory {
    /// A number that stands for a value of the register: 0 for an absent item, and from 1 on the written values, in the
    /// order of their puts.
    typealias Value = Int

    /// An operation that the linearizability check has to fit into a sequential order. `source` is its index in the
    /// recorded history of the key.
    struct Step {
        let called: UInt64
        let returned: UInt64
        let value: Value
        let isWrite: Bool
        /// The value that a conditional write replaces; nil for all other operations.
        var replaces: Value?
        let source: Int
    }

    static let absent: Value = 0

    /// All operations of the key that the linearizability check has to bring into an order, sorted by call time.
    private(set) var steps: [Step] = []
    /// The sorted call times of strong deletes whose outcome is unknown. They may never have taken effect.
    private(set) var optionalDeletes: [UInt64] = []
    /// The sorted call times of eventual deletes. In the linearization, such a delete may stand before operations that
    /// ended before its call. But no read that returned before the call may observe it.
    private(set) var eventualDeletes: [UInt64] = []
    /// For each value, the strong reads that returned it and the conditional writes that replaced it, as positions in
    /// the list of all operations that are checked for linearizability.
    private(set) var reads: [[Int]] = [[]]

    /// Selects from the recorded operations of a key those that the search for a linearization needs. The caller must
    /// have checked before that each read returned a value that some write can have written by then.
    init(_ history: [HistoryOperation]) {
        var numbers: [String: Value] = [:]
        for operation in history {
            switch operation.action {
            case .put(let value), .change(_, let value?): numbers[value] = numbers.count + 1
            case .delete, .read, .change, .append: break
            }
        }
        let reading = Self.reading(of: history, numbers)
        for (source, operation) in history.enumerated() where operation.outcome != .notApplied {
            add(operation, source, numbers, reading)
        }
        steps.sort { ($0.called, $0.source) < ($1.called, $1.source) }
        optionalDeletes.sort()
        eventualDeletes.sort()
        reads = Array(repeating: [], count: numbers.count + 1)
        for (index, step) in steps.enumerated() {
            if let value = step.isWrite ? step.replaces : step.value { reads[value].append(index) }
        }
    }

    private mutating func add(
        _ operation: HistoryOperation, _ source: Int, _ numbers: [String: Value], _ reading: [Reading]
    ) {
        switch operation.action {
        case .read(let found):
            guard operation.isConclusiveRead, let returned = operation.returned else { return }
            let value = found.flatMap { numbers[$0] } ?? Self.absent
            append(operation.called, returned, value, isWrite: false, source)
        case .delete:
            if operation.mustTakeEffect, let returned = operation.returned {
                append(operation.called, returned, Self.absent, isWrite: true, source)
            } else if operation.isStrong {
                optionalDeletes.append(operation.called)
            } else {
                eventualDeletes.append(operation.called)
            }
        case .append: return
        case .change(_, nil):
            if operation.mustTakeEffect, let returned = operation.returned {
                append(operation.called, returned, Self.absent, isWrite: true, source)
                steps[steps.count - 1].replaces = operation.replaced(numbers)
            } else {
                optionalDeletes.append(operation.called)
            }
        case .change(_, let text?):
            guard let value = numbers[text] else { return }
            let returned = operation.latestReturn(reading[value])
            guard returned < .max else { return }
            append(operation.called, returned, value, isWrite: true, source)
            steps[steps.count - 1].replaces = operation.replaced(numbers)
        case .put(let text):
            guard let value = numbers[text] else { return }
            let reading = reading[value]
            if operation.mustTakeEffect, let returned = operation.returned {
                append(operation.called, min(returned, reading.firstReturn), value, isWrite: true, source)
            } else if reading.firstReturn < .max {
                let called = operation.isStrong ? max(operation.called, reading.firstCall) : reading.firstCall
                append(called, reading.firstReturn, value, isWrite: true, source)
            }
        }
    }

    private mutating func append(
        _ called: UInt64, _ returned: UInt64, _ value: Value, isWrite: Bool, _ source: Int
    ) {
        steps.append(Step(called: called, returned: returned, value: value, isWrite: isWrite, source: source))
    }

    /// The earliest call time and the earliest return time of the strong reads that returned a certain value. The write
    /// of the value must take effect before the first return. Both times are the largest possible number if no strong
    /// read returned the value.
    fileprivate struct Reading {
        var firstCall = UInt64.max
        var firstReturn = UInt64.max
    }

    private static func reading(of history: [HistoryOperation], _ numbers: [String: Value]) -> [Reading] {
        var first = Array(repeating: Reading(), count: numbers.count + 1)
        for operation in history where operation.isConclusiveRead {
            guard case .read(let text?) = operation.action, let value = numbers[text],
                let returned = operation.returned
            else { continue }
            first[value].add(called: operation.called, returned: returned)
        }
        for operation in history where operation.mustTakeEffect {
            guard case .change(let text?, nil) = operation.action, let value = numbers[text],
                let returned = operation.returned
            else { continue }
            first[value].add(called: operation.called, returned: returned)
        }
        // A conditional write that took effect counts as a read of the value that it replaced. Sometimes only later
        // writes, which replaced its own result, prove that it took effect. So later writes are examined first: they
        // have the longer values, because each conditional write of the tests appends text.
        let changes = history.filter(\.isAppend).sorted { $0.appendedLength > $1.appendedLength }
        for operation in changes where operation.outcome != .notApplied {
            guard case .change(let from?, let to?) = operation.action, let value = numbers[from],
                let result = numbers[to]
            else { continue }
            let returned = operation.latestReturn(first[result])
            if returned < .max { first[value].add(called: operation.called, returned: returned) }
        }
        return first
    }
}

extension ReducedHistory.Reading {
    fileprivate mutating func add(called: UInt64, returned: UInt64) {
        firstCall = min(firstCall, called)
        firstReturn = min(firstReturn, returned)
    }
}

extension HistoryOperation {
    fileprivate var isAppend: Bool { appendedLength > 0 }

    fileprivate var appendedLength: Int {
        if case .change(_, let to?) = action { to.utf8.count } else { 0 }
    }

    /// The latest time at which a conditional write may have taken effect, so that the linearization must not place it
    /// later: its own return, or the first return of an operation that found its result, if that is earlier. The
    /// largest possible number if nothing proves that it took effect.
    fileprivate func latestReturn(_ reading: ReducedHistory.Reading) -> UInt64 {
        min(mustTakeEffect ? returned ?? .max : .max, reading.firstReturn)
    }

    /// The number that stands for the value which a conditional write replaced; nil for all other operations.
    fileprivate func replaced(_ numbers: [String: ReducedHistory.Value]) -> ReducedHistory.Value? {
        guard case .change(let from, _) = action else { return nil }
        return from.flatMap { numbers[$0] } ?? ReducedHistory.absent
    }
}

extension HistoryOperation {
    /// Whether the operation is a strong read that was answered with an item or with its absence. The search for a
    /// linearization ignores all other reads.
    var isConclusiveRead: Bool { isRead && isStrong && outcome == .done && returned != nil }
}
