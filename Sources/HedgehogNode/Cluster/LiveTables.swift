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

/// Finds the table of a request by its name. Only existing tables are found. The states of deleted tables are stored
/// too, so that an outdated message about a deleted table cannot bring it back.
final class LiveTables {
    private var catalog: Catalog
    private var tables: [[UInt8]: LiveTable] = [:]
    /// All existing tables, in the order of their names. The list is kept because the metrics page needs it at each
    /// scrape. Nil after a table was created or deleted, until the list is needed again.
    private var sorted: [LiveTable]?
    private let metrics: HTTPMetrics

    init(states: [TableState], metrics: HTTPMetrics) {
        catalog = Catalog(states)
        self.metrics = metrics
        for state in catalog.liveTables { add(state) }
    }

    subscript(name: [UInt8]) -> LiveTable? { tables[name] }

    /// All tables that exist, in the order of their names.
    var all: [LiveTable] {
        if let sorted { return sorted }
        let list = catalog.liveTables.compactMap { tables[Array($0.name.description.utf8)] }
        sorted = list
        return list
    }

    /// Updates the list of existing tables after a table was created, replaced or deleted. `state` must be on this
    /// node's disk already. It is ignored if a newer state of the same table is known.
    func merge(_ state: TableState, nowNanoseconds: UInt64) {
        guard catalog.merge(state) else { return }
        sorted = nil
        if let old = tables.removeValue(forKey: Array(state.name.description.utf8)) {
            metrics.retire(old.series, nowNanoseconds: nowNanoseconds)
        }
        if !state.isDeleted { add(state) }
    }

    /// Only a limited number of tables have a label value of their own in the metrics; the rest share `__other__`. This
    /// gives free label values to such tables, in the order of their names. Called when the metric series of a dropped
    /// table are gone, which frees one.
    func labelSharedTables() {
        for table in all where table.series.label != table.state.name.description {
            guard metrics.hasFreeLabel else { return }
            add(table.state)
        }
    }

    private func add(_ state: TableState) {
        let name = state.name.description
        sorted = nil
        tables[Array(name.utf8)] = LiveTable(state: state, series: metrics.table(name))
    }
}
