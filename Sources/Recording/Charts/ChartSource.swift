internal import Observability

/// The series of one metric, summed into lines. Members exchange these sums, and several charts may share them.
struct ChartSource: Sendable {
    enum Grouping: Equatable, Sendable {
        case all
        case node
        case labels([String])

        static let operation: Grouping = .labels(["operation"])
        static let table: Grouping = .labels(["table"])
        static let status: Grouping = .labels(["status"])
        static let target: Grouping = .labels(["target_node"])
    }

    enum Selection: String, Sendable {
        case all, clients, errors, troubles, slow
        /// The requests of clients without imports, exports and feeds, which last as long as their data.
        case timed

        fileprivate func includes(_ label: (String) -> String) -> Bool {
            let operation = RequestOperation(rawValue: label("operation"))
            return switch self {
            case .all: true
            case .clients: operation?.isOfClients == true
            case .errors: operation?.isOfClients == true && label("status") == "5xx"
            case .timed: operation?.isOfClients == true && operation?.lastsAsLongAsItsData == false
            case .troubles: label("outcome") != "served"
            case .slow: label("speed") == "slow"
            }
        }
    }

    /// Its lines tell which tables have names.
    static let tableRequests: ChartSource = ChartSource(.httpRequests, by: .table, of: .clients)
    /// No table can have these names. Members exchange them, so they never change.
    static let otherTables: String = "(others)"
    static let noTable: String = "(no table)"

    let family: MetricFamily
    let grouping: Grouping
    private let selection: Selection
    /// Names it between members, whose versions may have different charts.
    let key: String
    /// Empty unless it is a histogram.
    let bounds: [UInt64]

    init(_ family: MetricFamily, by grouping: Grouping = .all, of selection: Selection = .all) {
        self.family = family
        self.grouping = grouping
        self.selection = selection
        let labels: [String] =
            if case .labels(let names) = grouping { names } else { grouping == .node ? ["node"] : [] }
        key = ([family.name, selection.rawValue] + labels).joined(separator: " ")
        bounds = if case .histogram(let bounds) = family.kind { bounds } else { [] }
    }

    /// The numbers of one line: a histogram has its buckets, the count above them, and its sum.
    var width: Int { bounds.isEmpty ? 1 : bounds.count + 2 }

    /// Returns the name of the line to which a series belongs; nil if there is none.
    func line(of series: RecordedSeries, at node: String) -> String? {
        func label(_ name: String) -> String {
            series.family.labels.firstIndex(of: name).map { series.labelValues[$0] } ?? ""
        }
        guard series.family.kind == family.kind, selection.includes(label) else { return nil }
        guard case .labels(let names) = grouping else { return grouping == .node ? node : "" }
        let name = names.map(label).joined(separator: " ")
        guard grouping == .table else { return name }
        if name.isEmpty { return Self.noTable }
        return name == HTTPMetrics.otherLabel ? Self.otherTables : name
    }
}
