internal import Base
internal import Observability

/// Finds the tables that lose most of their items at this node, and the time before that began.
///
/// A decline begins with the first period that loses items, and lasts while its mean loss stays above
/// `WorkloadLimits.decliningShare`. So a job may pause, and the ordinary deletions of the hours before do not count.
/// [Otherwise: the restore point is that of the table's largest size, and lacks all items written since.]
///
/// Its time reaches back through the periods just before it in which the tombstones grew unusually. [Otherwise: new
/// items make up for a job's first deletions, and the restore point lacks what those have removed.]
struct TableLosses {
    private struct Decline {
        let sinceMilliseconds: UInt64
        let items: UInt64
        var periods: Int = 0
        var deleters: [RequestSource: Double] = [:]
        /// The remaining items when it was last told.
        var toldItems: UInt64?
    }

    private struct Watched {
        var items: UInt64
        var tombstones: UInt64
        /// The end of the period in which the table was first seen.
        var firstMilliseconds: UInt64?
        /// The mean growth of the tombstones in a period of the last ten minutes.
        var usualDeletions: Double = 0
        /// The start of the latest period with deletions, or of the unusual ones that have led up to it.
        var deletingSinceMilliseconds: UInt64?
        var decline: Decline?
        /// The latest loss, and how many like it have each come within a day of the one before.
        var lastLoss: (period: Int, items: UInt64, origin: RequestSource?, count: Int)?

        mutating func count(_ table: WatchedPeriod.Table, in period: WatchedPeriod) {
            let deletions = Double(table.tombstones.subtractingToZero(tombstones))
            let isUnusual = deletions > WorkloadLimits.unusualDeletionsFactor * usualDeletions
            let earlier = isUnusual ? deletingSinceMilliseconds : nil
            deletingSinceMilliseconds = deletions > 0 ? earlier ?? period.startMilliseconds : nil
            usualDeletions += (deletions - usualDeletions) / WorkloadLimits.usualDeletionsPeriods
            items = table.items
            tombstones = table.tombstones
        }
    }

    private var tables: [UInt64: Watched] = [:]
    private var periods: Int = 0

    /// Requires: the period has not been added yet.
    func largestGrowth(in period: WatchedPeriod) -> (table: String, items: UInt64)? {
        period.tables.lazy.map { ($0.name, $0.items.subtractingToZero(tables[$0.id]?.items ?? .max)) }.max {
            $0.1 < $1.1
        }
    }

    mutating func add(_ period: WatchedPeriod) -> [WorkloadChange] {
        periods += 1
        var next: [UInt64: Watched] = [:]
        var changes: [WorkloadChange] = []
        for table in period.tables {
            guard var state = tables[table.id] else {
                guard table.items >= WorkloadLimits.fewestLostItems else { continue }
                next[table.id] = Watched(items: table.items, tombstones: table.tombstones)
                continue
            }
            if state.firstMilliseconds == nil { state.firstMilliseconds = period.startMilliseconds }
            Self.follow(table, &state, in: period)
            if let change = tell(table, &state, in: period) { changes.append(change) }
            state.count(table, in: period)
            next[table.id] = state
        }
        tables = next
        return changes
    }

    private static func follow(_ table: WatchedPeriod.Table, _ state: inout Watched, in period: WatchedPeriod) {
        if let decline = state.decline {
            // The first period is free, because a job may begin at its very end.
            let expected = Double(decline.items) * WorkloadLimits.decliningShare * Double(decline.periods - 1)
            let isRefilled = decline.toldItems != nil && state.items * WorkloadLimits.lossFactor > decline.items
            if isRefilled || Double(decline.items) - Double(state.items) <= expected { state.decline = nil }
        }
        if state.decline == nil, table.items < state.items {
            let since = state.deletingSinceMilliseconds ?? period.startMilliseconds
            state.decline = Decline(sinceMilliseconds: since, items: state.items)
        }
        guard var decline = state.decline else { return }
        decline.periods += 1
        for row in period.patterns.rows where row.load.deleted > 0 && row.pattern.table == table.name {
            decline.deleters[row.busiestSource, default: 0] += row.load.deleted
            guard decline.deleters.count > WorkloadLimits.clientsOfPattern else { continue }
            if let least = decline.deleters.min(by: { $0.value < $1.value }) { decline.deleters[least.key] = nil }
        }
        state.decline = decline
    }

    /// Tells a loss when it passes one half, again with each further hundredth, and when it ends.
    private func tell(_ table: WatchedPeriod.Table, _ state: inout Watched, in period: WatchedPeriod) -> WorkloadChange?
    {
        guard let decline = state.decline, table.items * WorkloadLimits.lossFactor < decline.items,
            decline.items - table.items >= WorkloadLimits.fewestLostItems
        else { return nil }
        let fewestDeletions = Double(decline.items - table.items) / WorkloadLimits.deleterDivisor
        let deleters = decline.deleters.filter { $0.value >= fewestDeletions }
        let origin = deleters.max { $0.value < $1.value }?.key
        if let told = decline.toldItems {
            let hasSettled = table.items == state.items && table.items < told
            guard hasSettled || table.items + decline.items / WorkloadLimits.lossSteps <= told else { return nil }
        } else {
            let like = state.lastLoss.flatMap { last in
                periods - last.period <= WorkloadLimits.dayPeriods && last.origin == origin
                    && decline.items <= WorkloadLimits.likeLossFactor * last.items ? last : nil
            }
            state.lastLoss = (periods, max(decline.items, like?.items ?? 0), origin, (like?.count ?? 0) + 1)
        }
        state.decline?.toldItems = table.items
        guard state.lastLoss?.count ?? 0 <= WorkloadLimits.toldLosses else { return nil }
        let since = decline.sinceMilliseconds.subtractingToZero(WorkloadLimits.lossMarginMilliseconds)
        var change = WorkloadChange(.items, from: Double(decline.items), to: Double(table.items), since: since)
        change.subject = table.name
        change.table = table.name
        change.origin = origin?.text
        change.mayBeOlder = decline.sinceMilliseconds == state.firstMilliseconds
        if let archive = period.archive, archive.sinceMilliseconds <= since {
            change.archive = archive.location
        }
        return change
    }
}
