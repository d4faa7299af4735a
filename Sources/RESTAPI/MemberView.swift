/// The reports about one member that clients can get through any other node: its metrics, status, hints and traces. The
/// console needs them to show the whole cluster, because it may send requests only to the node that it was loaded from.
package enum MemberView: CaseIterable {
    case metrics, status, hints, traces

    package var name: StaticString {
        switch self {
        case .metrics: "metrics"
        case .status: "status"
        case .hints: "hints"
        case .traces: "traces"
        }
    }

    /// The route at which a member returns a report about itself, such as its metrics.
    package var route: Route {
        switch self {
        case .metrics: .metrics
        case .status: .clusterStatus
        case .hints: .replicationBacklog
        case .traces: .traces
        }
    }

    package var contentType: StaticString {
        self == .metrics ? PageFormat.text.contentType : "application/json"
    }
}
