/// Operations on several keys, which must be strictly serializable: there is one order of all of them that explains
/// every read, and in which an operation that ended before another began comes first.
package struct SerialHistory {
    package struct Operation {
        package let called: UInt64
        /// Nil if the operation may have taken effect at any later time, or never. It must then write a single key.
        package var returned: UInt64?
        /// Values by key. Each is written at most once, except for `absent`. The reads come before the writes.
        package var reads: [Int: Int] = [:]
        package var writes: [Int: Int]

        package init(called: UInt64, writes: [Int: Int] = [:]) {
            self.called = called
            self.writes = writes
        }
    }

    /// A beginning of the order.
    private struct Prefix: Hashable {
        /// The operations before this position are in the order, except those in `skipped`.
        var next: Int = 0
        var skipped: [Int] = []
        var values: [Int: Int] = [:]
        /// For each key, how many of its deletes with an unknown outcome have taken effect.
        var usedDeletes: [Int: Int] = [:]
    }

    package static let absent: Int = 0

    private var operations: [Operation] = []
    /// For each key, when its deletes with an unknown outcome were called.
    private var deletes: [Int: [UInt64]] = [:]

    /// A put with an unknown outcome counts only if somebody has read it, and then ends with the first such read.
    package init(_ all: [Operation]) {
        for var operation in all.sorted(by: { $0.called < $1.called }) {
            if operation.returned == nil, let (key, value) = operation.writes.first {
                precondition(operation.writes.count == 1, "the outcome of a transaction is not known")
                if value == Self.absent { deletes[key, default: []].append(operation.called) }
                let readers = all.filter { $0.reads[key] == value && value != Self.absent }
                operation.returned = readers.compactMap(\.returned).min().map { max($0, operation.called) }
            }
            if operation.returned != nil { operations.append(operation) }
        }
    }

    /// Returns an operation that no order can explain; nil if there is an order for all.
    package func violation() -> Operation? {
        var stack = [Prefix()]
        var seen: Set<Prefix> = []
        var stuck: Operation?
        while var prefix = stack.popLast() {
            // All that were called before the first return may come next.
            var end = prefix.skipped.compactMap { operations[$0].returned }.min() ?? .max
            while prefix.next < operations.count, operations[prefix.next].called <= end {
                end = min(end, operations[prefix.next].returned ?? .max)
                prefix.skipped.append(prefix.next)
                prefix.next += 1
            }
            guard let due = prefix.skipped.first(where: { operations[$0].returned == end }) else { return nil }
            guard seen.insert(prefix).inserted else { continue }
            if end >= stuck?.returned ?? 0 { stuck = operations[due] }
            let candidates = prefix.skipped.sorted { operations[$0].returned ?? 0 > operations[$1].returned ?? 0 }
            let longer = candidates.compactMap { index in extend(prefix, by: index, before: end).map { (index, $0) } }
            // A read that fits now loses nothing by coming first.
            let read = longer.first { operations[$0].writes.isEmpty && $1.usedDeletes == prefix.usedDeletes }
            stack += read.map { [$0.1] } ?? longer.map(\.1)
        }
        return stuck
    }

    private func extend(_ prefix: Prefix, by index: Int, before end: UInt64) -> Prefix? {
        var longer = prefix
        for (key, value) in operations[index].reads where prefix.values[key] ?? Self.absent != value {
            let used = prefix.usedDeletes[key] ?? 0
            guard value == Self.absent, let called = deletes[key]?.dropFirst(used).first, called <= end else {
                return nil
            }
            longer.usedDeletes[key] = used + 1
            longer.values[key] = Self.absent
        }
        longer.values.merge(operations[index].writes) { $1 }
        longer.skipped.removeAll { $0 == index }
        return longer
    }
}
