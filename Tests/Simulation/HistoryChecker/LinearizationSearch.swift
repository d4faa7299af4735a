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
        /// The linearizability check gave up without a result, after trying `maximumConfigurations` partial orderings
        /// of the operations.
        case undecided
    }

    /// The largest number of search states (partial orderings of a key's operations) that the linearizability check
    /// explores before it gives up. A history of a thousand operations by ten clients needs far fewer.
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
    /// The states that the linearizability search has explored. A state is the set of operations linearized so far, and
    /// the key's value. To explain a read that found no item, the search may assume that a delete with an unknown
    /// outcome took effect, but only once per delete. Each state maps to the fewest such deletes used to reach it, and
    /// is explored again only if it is reached with fewer.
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

    /// One step of the search for a linearization. Appends to the order found so far every operation that can safely
    /// come next without backtracking, such as a read of the current value. Returns the operations among which the
    /// search must choose next, or nil at a dead end.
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
                // Some reads returned the key's current value, but can only be linearized after another write. That is
                // possible only if the key gets the same value again. Every put writes a unique value, so only "no
                // item" can come back, through another delete.
                if value == ReducedHistory.absent { return frontier }
                // Some operations that saw the key's current value are not linearized yet, and the value cannot recur
                // once it is overwritten. So this branch of the search fails, unless the only such operation is the
                // conditional write that replaced the value, and that write can come next.
                guard let change = replacement(of: value, configuration), frontier.steps.contains(change) else {
                    return nil
                }
                place(change, in: &configuration)
                continue
            }
            // The linearization built so far includes all reads that returned its latest value, so that value may be
            // overwritten. A put whose value was never read can come next: no read could tell whether it came earlier
            // or later.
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
        // The linearizability search assumes that a delete of unknown outcome took effect only where this explains a
        // result: directly before an operation that found no item.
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

    /// Returns how many deletes with an uncertain effect the linearizability check may use at `time` to explain "not
    /// found" reads. A strong delete of unknown outcome is usable if it began by `time`. An eventual delete is usable
    /// if it began by the end of some "not found" read that began by `time`. Deletes are not matched to particular
    /// reads, so if these reads overlap, the check may accept a history that is not linearizable.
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

    /// Returns the index of the conditional write that replaced `value`, if that write can come next in the
    /// linearization being built; otherwise nil. It can come next once all other operations that read `value` are in
    /// the linearization.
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
