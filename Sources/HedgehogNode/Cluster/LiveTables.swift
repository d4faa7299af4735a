internal import Cluster
internal import Observability

/// A table that exists, with the metric series that count the requests for it.
final class LiveTable {
    let state: TableState
    let id: TableID
    let series: TableSeries

    init(state: TableState, series: TableSeries) {
        self.state = state
        id = state.id
        self.series = series
    }
}

/// Looks up existing tables by name, for client requests. It also keeps a tombstone for each deleted table, so that a
/// delayed notification of the table's creation cannot bring the table back.
final class LiveTables {
    private var catalog: Catalog
    private var tables: [[UInt8]: LiveTable] = [:]
    /// All existing tables, in the order of their names. The list is kept because the metrics page needs it at each
    /// scrape. Nil after a table was created or deleted, until the list is needed again.
    private var sorted: [LiveTable]?
    /// The table that was looked up last, with its name. Nil after any table was created or deleted.
    private var last: (name: [UInt8], table: LiveTable)?
    private let metrics: HTTPMetrics

    init(states: [TableState], metrics: HTTPMetrics) {
        catalog = Catalog(states)
        self.metrics = metrics
        for state in catalog.liveTables { add(state) }
    }

    subscript(name: [UInt8]) -> LiveTable? {
        guard let table = tables[name] else { return nil }
        last = (name, table)
        return table
    }

    /// Returns the table that was looked up last if a range of `bytes` is its name. This saves copying and hashing the
    /// name.
    func lastFound(at range: Range<Int>, in bytes: [UInt8]) -> LiveTable? {
        guard let last, last.name.count == range.count else { return nil }
        for index in last.name.indices where last.name[index] != bytes[range.lowerBound + index] { return nil }
        return last.table
    }

    /// All tables that exist, in the order of their names.
    var all: [LiveTable] {
        if let sorted { return sorted }
        let list = catalog.liveTables.compactMap { tables[Array($0.name.description.utf8)] }
        sorted = list
        return list
    }

    /// Updates the list of existing tables with `state`, which describes the creation or deletion of one table and must
    /// be on this node's disk already. Does nothing if a later creation or deletion of that table is known.
    func merge(_ state: TableState, nowNanoseconds: UInt64) {
        guard catalog.merge(state) else { return }
        (sorted, last) = (nil, nil)
        if let old = tables.removeValue(forKey: Array(state.name.description.utf8)) {
            metrics.retire(old.series, nowNanoseconds: nowNanoseconds)
        }
        if !state.isDeleted { add(state) }
    }

    /// The metrics label only a limited number of tables by name; the rest share the label value `__other__`. This
    /// method moves tables from `__other__` to their own names, in name order, until the limit is reached. It is called
    /// after the metric series of a dropped table have been removed.
    func labelSharedTables() {
        for table in all where table.series.label != table.state.name.description {
            guard metrics.hasFreeLabel else { return }
            add(table.state)
        }
    }

    private func add(_ state: TableState) {
        let name = state.name.description
        (sorted, last) = (nil, nil)
        tables[Array(name.utf8)] = LiveTable(state: state, series: metrics.table(name))
    }
}
