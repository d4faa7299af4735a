/// Counts the saved batches of a running trigger now and then. Each call reads at most one page, so that a large number
/// of them does not delay the renewal of the lease.
struct SavedBatchCount {
    private let table: TriggerTable
    /// The count that is under way, and the runner's own number when it began.
    private var running: (page: SavedBatches.CountedPage, known: Int)?
    private var endedAt: ContinuousClock.Instant?

    init(table: TriggerTable) { self.table = table }

    /// Returns how much must be added to the runner's number `known`; nil unless a count has just ended.
    mutating func advance(known: Int) throws -> Int? {
        let isDue: Bool = endedAt.map { .now - $0 > .seconds(known > 0 ? 5 : 60) } ?? true
        guard running != nil || isDue else { return nil }
        let before: Int = running?.known ?? known
        let page = try SavedBatches.count(
            of: table.name.name, in: table.name.stateTable, after: running?.page, table.sources)
        running = page.next == nil ? nil : (page, before)
        guard running == nil else { return nil }
        endedAt = .now
        return page.total - before
    }
}
