/// Searches a linearization of the operations of one key: an order in which a single register could have executed them
/// one at a time, each between its call and its return.
///
/// The algorithm is that of Wing and Gong ("Testing and Verifying Concurrent Objects", 1993), with the cache of Lowe
/// ("Testing for Linearizability", 2017). It places operations in the order one after another. The next one may be any
/// operation that no unplaced operation precedes. When none fits, the search backtracks. It never tries the same set of
/// placed operations with the same value of the register twice. Keys are checked separately, since a history is
/// linearizable if and only if the history of each object is (Herlihy and Wing, "Linearizability", 1990).
///
/// Since the values of a key are unique, most operations can be placed without backtracking. The comments below say why
/// that does not miss a linearization.
struct LinearizationSearch {
    enum Verdict: Equatable {
        case linearizable
        case notLinearizable
        /// The check gave up after it had tried `maximumConfigurations` ways to begin a sequential order of the
        /// operations.
        case undecided
    }

    /// How many ways to begin a sequential order of a key's operations the linearizability check tries at most. A
    /// history of a thousand operations by ten clients needs far fewer.
    static let maximumConfigurations = 2_000_000

    /// The beginning of a sequential order that the linearizability check builds for a key: the operations that it
    /// contains so far, and the key's value after them.
    private struct Placed: Hashable {
        var bits: [UInt64]
        var value: ReducedHistory.Value

        func contains(_ step: Int) -> Bool { bits[step >> 6] >> UInt64(step & 63) & 1 == 1 }

        mutating func insert(_ step: Int) { bits[step >> 6] |= 1 << UInt64(step & 63) }
    }

    private struct Configuration {
        var placed: Placed
        var optionalDeletesUsed: Int
        /// All operations before this index are already in the sequential order that the linearizability check builds,
        /// so it looks for the next operation from here on.
        var low: Int
    }

    /// The operations that may come next in the linearization: those that were called before any other unplaced
    /// operation had returned.
    private struct Frontier {
        var steps: [Int] = []
        /// The earliest return time of all operations that are not placed in the linearization yet. An operation that
        /// was called later cannot come next.
        var firstReturn = UInt64.max
    }

    private let history: ReducedHistory
    private var stack: [Configuration] = []
    /// The states that the linearizability check has explored: which operations it had ordered, and the key's value
    /// then. Each maps to the fewest deletes of uncertain effect that had to be assumed to get there. A second visit
    /// that has used up as many or more of these deletes cannot find anything new.
    private var visited: [Placed: Int] = [:]

    private init(_ history: ReducedHistory) {
        self.history = history
    }

    static func verdict(on history: ReducedHistory) -> Verdict {
        var search = LinearizationSearch(history)
        return search.run()
    }

    private mutating func run() -> Verdict {
        let words = (history.steps.count + 63) / 64
        stack = [
            Configuration(
                placed: Placed(bits: Array(repeating: 0, count: words), value: ReducedHistory.absent),
                optionalDeletesUsed: 0, low: 0)
        ]
        while var configuration = stack.popLast() {
            guard let frontier = placeForcedSteps(&configuration) else { continue }
            if frontier.steps.isEmpty { return .linearizable }
            if let fewest = visited[configuration.placed], fewest <= configuration.optionalDeletesUsed { continue }
            guard visited.count < Self.maximumConfigurations else { return .undecided }
            visited[configuration.placed] = configuration.optionalDeletesUsed
            branch(configuration, frontier)
        }
        return .notLinearizable
    }

    /// Extends the sequential order that the linearizability check builds by all operations for which no alternative
    /// needs to be tried. Returns the candidates for the next position, or nil if the order cannot be completed.
    private func placeForcedSteps(_ configuration: inout Configuration) -> Frontier? {
        while true {
            let frontier = frontier(&configuration)
            let value = configuration.placed.value
            // A read that returned the register's current value can come next in the linearization, because it does not
            // change the register.
            let reads = frontier.steps.filter { !history.steps[$0].isWrite && history.steps[$0].value == value }
            if !reads.isEmpty {
                for read in reads { configuration.placed.insert(read) }
                continue
            }
            if hasUnplacedReads(of: value, configuration) {
                // Some reads of the key's current value are still missing from the sequential order being built, and a
                // write must come before them. They fit later only if the value comes back. That is possible for an
                // absent item, by another delete, but not for other values, because each is written only once.
                if value == ReducedHistory.absent { return frontier }
                // If the only operation left that saw the key's current value is the conditional write that replaced
                // it, that write comes next in the sequential order. Otherwise, the order cannot be completed.
                guard let change = replacement(of: value, configuration), frontier.steps.contains(change) else {
                    return nil
                }
                place(change, in: &configuration)
                continue
            }
            // All reads of the key's current value are already ordered. So a put whose value was never read can come
            // next in the linearization: no read could tell whether it came earlier or later.
            guard let unread = frontier.steps.first(where: isUnreadPut) else { return frontier }
            place(unread, in: &configuration)
        }
    }

    private mutating func branch(_ configuration: Configuration, _ frontier: Frontier) {
        let available = optionalDeletes(by: frontier.firstReturn)
        let readsAbsent = frontier.steps.contains { step in
            let step = history.steps[step]
            return (step.isWrite ? step.replaces : step.value) == ReducedHistory.absent
        }
        // A delete of unknown outcome helps only directly before a read that found no item, so the search for a
        // linearization tries it nowhere else.
        if readsAbsent, configuration.placed.value != ReducedHistory.absent,
            available > configuration.optionalDeletesUsed
        {
            var next = configuration
            next.placed.value = ReducedHistory.absent
            next.optionalDeletesUsed += 1
            stack.append(next)
        }
        let value = configuration.placed.value
        let writes = frontier.steps.filter {
            history.steps[$0].isWrite && (history.steps[$0].replaces ?? value) == value
        }
        for write in writes.sorted(by: { history.steps[$0].returned > history.steps[$1].returned }) {
            var next = configuration
            place(write, in: &next)
            stack.append(next)
        }
    }

    /// The number of deletes that may have taken effect by `time`, but need not have. Each of them may explain why a
    /// read found no item. They are the strong deletes of unknown outcome that were called by `time`, and the eventual
    /// deletes that were called before the end of a read that had begun by `time` and found no item. The
    /// linearizability check does not record which delete explains which read. So if such reads overlap, it sometimes
    /// accepts a history that is not linearizable.
    private func optionalDeletes(by time: UInt64) -> Int {
        let strong = history.optionalDeletes.prefix { $0 <= time }.count
        guard !history.eventualDeletes.isEmpty else { return strong }
        let begun = history.reads[ReducedHistory.absent].prefix { history.steps[$0].called <= time }
        let latest = begun.map { history.steps[$0].returned }.max() ?? 0
        return strong + history.eventualDeletes.prefix { $0 <= latest }.count
    }

    private func place(_ write: Int, in configuration: inout Configuration) {
        configuration.placed.insert(write)
        configuration.placed.value = history.steps[write].value
    }

    /// Returns the operations that may come next in the sequential order that the linearizability check builds: those
    /// called before any of the remaining operations returned. They are sorted by call time.
    private func frontier(_ configuration: inout Configuration) -> Frontier {
        while configuration.low < history.steps.count, configuration.placed.contains(configuration.low) {
            configuration.low += 1
        }
        var frontier = Frontier()
        var index = configuration.low
        while index < history.steps.count, history.steps[index].called <= frontier.firstReturn {
            if !configuration.placed.contains(index) {
                frontier.steps.append(index)
                frontier.firstReturn = min(frontier.firstReturn, history.steps[index].returned)
            }
            index += 1
        }
        return frontier
    }

    private func hasUnplacedReads(of value: ReducedHistory.Value, _ configuration: Configuration) -> Bool {
        history.reads[value].contains { !configuration.placed.contains($0) }
    }

    /// Returns the conditional write that replaced `value`, if it can come next in the linearization: every other
    /// operation that found this value must be in the linearization already. Otherwise nil.
    private func replacement(of value: ReducedHistory.Value, _ configuration: Configuration) -> Int? {
        let unplaced = history.reads[value].filter { !configuration.placed.contains($0) }
        return unplaced.count == 1 && history.steps[unplaced[0]].isWrite ? unplaced[0] : nil
    }

    private func isUnreadPut(_ step: Int) -> Bool {
        let step = history.steps[step]
        return step.isWrite && step.replaces == nil && step.value != ReducedHistory.absent
            && history.reads[step.value].isEmpty
    }
}
