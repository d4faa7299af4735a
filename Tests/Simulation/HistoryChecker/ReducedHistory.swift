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
    /// The sorted start times of the strongly consistent deletes whose outcome is unknown. The linearizability check
    /// may treat each of these deletes as executed or not.
    private(set) var optionalDeletes: [UInt64] = []
    /// The start times of eventually consistent deletes, sorted. Such a delete may get a lower version than earlier
    /// writes, so the linearizability check may order it before them. But a read that ended before the delete began
    /// must not observe the delete.
    private(set) var eventualDeletes: [UInt64] = []
    /// For each value that the checked key has had, the operations that observed the value: strong reads that returned
    /// it, and conditional writes that replaced it. Each operation is given by its index in the list of operations to
    /// linearize.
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

    /// The earliest start time and the earliest end time among the strong reads that returned one particular value. The
    /// write of that value must take effect before this end time. Both times are `UInt64.max` if no strong read
    /// returned the value.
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
        // For the consistency check, a conditional write that took effect is also a read of the value that it replaced.
        // If the write got no answer, a later write that replaced its result proves that it took effect. So the writes
        // are examined newest first. Every write here appends text, so the newest has the longest value.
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

    /// The latest time at which this conditional write may have taken effect. It is the earlier of two times: when the
    /// write was acknowledged, and when an operation that saw the written value was first answered. Returns
    /// `UInt64.max` if neither happened.
    fileprivate func latestReturn(_ reading: ReducedHistory.Reading) -> UInt64 {
        min(mustTakeEffect ? returned ?? .max : .max, reading.firstReturn)
    }

    /// Returns the integer id of the item value that this conditional write replaced; nil for all other operations.
    /// `numbers` maps each written value to its id.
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
