internal import Authentication
internal import HTTP

/// The proof of its rights that a client must show to use a route of the API, such as a token with a certain role.
enum AccessRequirement: Equatable {
    case none
    /// Reading the metrics requires a token with any role, or no token if the node runs with `--metrics-access
    /// open`.
    case metrics
    case role(Role)
    /// The client must be another node of the cluster, and prove that it knows the cluster secret, if there is one.
    case member
    /// The client must be an operator, who shows a token with the role admin or signs with the cluster secret. If a
    /// node has neither tokens nor a secret, everyone on its own machine may use the route. The route's handler
    /// must call `requireOperator`.
    case `operator`
}

extension Route {
    func requirement(_ method: Method) -> AccessRequirement {
        switch self {
        // Everyone may load the console, because a browser cannot send a token when it loads a page. The console shows
        // no data until its user enters a token.
        case .health, .live, .ready, .console, .consoleFile: .none
        case .metrics, .serviceDiscovery: .metrics
        case .memberView(_, let view): view.route.requirement(method)
        case .replicate, .gossip: .member
        case .abortBootstrap, .acceptDataLoss, .backUp, .restore, .replayHints, .clusterNode, .memberChange: .operator
        case .memberChanges, .changePlan, .restoreRows: .operator
        case .clusterNodes where method == .post: .operator
        default: .role(method == .get || method == .head ? .read : .write)
        }
    }

    /// Whether a signature with the cluster secret may take the place of a token, because a backup, a restore or a
    /// change of the members needs the route. None of these routes has a query, which a signature would not cover.
    var servesOperatorCommands: Bool {
        switch self {
        case .tables, .clusterStatus: true
        default: false
        }
    }

    /// The position of the percent-encoded table name in the request; nil if the path names no table. A client whose
    /// token is limited to some tables may use only routes that name one of these tables, or that list or create
    /// tables.
    var tableSegment: Range<Int>? {
        switch self {
        case .table(let table), .tableCount(let table), .items(let table), .clusterItems(let table), .batch(let table),
            .item(let table, _), .increment(let table, _), .importItems(let table), .exportItems(let table):
            table
        default: nil
        }
    }
}
