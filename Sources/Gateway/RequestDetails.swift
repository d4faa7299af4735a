package import Model
internal import Observability

/// The facts about a request that its path does not show. Most requests of the native API have none.
package final class RequestDetails {
    /// The table that the body names, whether it exists or not.
    package var table: TableName?
    package var index: String?
    /// The key as its owner wrote it.
    package var key: [UInt8]?
    package var exception: String?
    var fault: ExplainedRequest.Fault?

    func subject(showsKeys: Bool) -> RequestSubject {
        let limit = ObservabilityLimits.spanKeyBytes
        let shown = showsKeys ? key.map { $0.count > limit ? Array($0.prefix(limit)) : $0 } : nil
        return RequestSubject(index: index, key: shown, exception: exception)
    }
}
