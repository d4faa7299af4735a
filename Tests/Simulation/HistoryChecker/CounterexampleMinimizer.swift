/// Shrinks a non-linearizable history to a few operations that still show the violation, so that a test failure is
/// easier to understand.
enum CounterexampleMinimizer {
    /// Reduces a history that cannot be linearized to a few operations that cannot be linearized either, and returns
    /// them sorted by call time. It cuts the history where it first becomes impossible to linearize, and removes the
    /// operations that are not needed to prove this. A write whose value is read is kept, so that the result is a proof
    /// by itself.
    static func minimize(_ history: [HistoryOperation]) -> [HistoryOperation] {
        let prefix = shortestViolatingPrefix(history)
        var kept = prefix.filter { !isIrrelevant($0, in: prefix) }
        drop(kept.filter(\.isRead)[...], from: &kept)
        // To shrink the non-linearizable history, reads are removed first and writes second, because a write can be
        // removed only when no remaining read returns its value.
        drop(kept.filter { !$0.isRead && isRemovable($0, from: kept) }[...], from: &kept)
        return kept.sorted { ($0.called, $0.client) < ($1.called, $1.client) }
    }

    /// Returns the shortest prefix of the history that cannot be linearized. Uses a binary search, since every longer
    /// prefix cannot be linearized either.
    private static func shortestViolatingPrefix(_ history: [HistoryOperation]) -> [HistoryOperation] {
        let times = history.compactMap(\.returned).sorted()
        var low = 0
        var high = times.count - 1
        while low < high {
            let middle = (low + high) / 2
            if KeyHistory.isLinearizable(history.compactMap { $0.truncated(at: times[middle]) }) {
                low = middle + 1
            } else {
                high = middle
            }
        }
        guard times.indices.contains(low) else { return history }
        return history.compactMap { $0.truncated(at: times[low]) }.filter { !$0.isRead || $0.isConclusiveRead }
    }

    private static func isIrrelevant(_ operation: HistoryOperation, in prefix: [HistoryOperation]) -> Bool {
        operation.outcome == .notApplied || !operation.mustTakeEffect && isUnread(operation, in: prefix)
    }

    /// Removes as many of the candidate operations as possible from the history, which must stay impossible to
    /// linearize. Tries to remove all of them at once, and if that fails, each half of them.
    private static func drop(_ candidates: ArraySlice<HistoryOperation>, from kept: inout [HistoryOperation]) {
        guard !candidates.isEmpty else { return }
        let rest = kept.filter { !candidates.contains($0) }
        if !KeyHistory.isLinearizable(rest) {
            kept = rest
        } else if candidates.count > 1 {
            let middle = candidates.startIndex + candidates.count / 2
            drop(candidates[..<middle], from: &kept)
            drop(candidates[middle...], from: &kept)
        }
    }

    /// Whether a write may be removed while a non-linearizable history is shrunk to a small example. A put must stay if
    /// a read returned its value. A delete must stay if a read that found no item ended after the delete began.
    private static func isRemovable(_ write: HistoryOperation, from kept: [HistoryOperation]) -> Bool {
        switch write.action {
        case .put: return isUnread(write, in: kept)
        // When a history that fails the linearizability check is reduced to a small counterexample, every conditional
        // write is kept, because a later write may have been computed from its result.
        case .change, .append: return false
        case .delete, .read: break
        }
        return !kept.contains { $0.requires(nil) && ($0.returned ?? .max) >= write.called }
    }

    private static func isUnread(_ write: HistoryOperation, in kept: [HistoryOperation]) -> Bool {
        guard case .put(let value) = write.action else { return false }
        return !kept.contains { $0.requires(value) }
    }
}
