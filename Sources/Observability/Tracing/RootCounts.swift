/// Counts the requests that this node has recorded in each trace of an `AWSTraceHeader`. A job may send one root with
/// all its requests. [Without a limit: it makes a trace that Tempo refuses.]
///
/// A root takes the slot of an earlier one, whose count then begins again. With the default budget, that happens to a
/// root after about 40 seconds without a recorded request.
package struct RootCounts: Sendable {
    package static let requestsPerRoot: Int = 100
    private static let slots: UInt64 = 4_096

    private var counts: [UInt64: (root: TraceID, requests: Int)] = [:]

    package init() {}

    package func isFull(_ root: TraceID) -> Bool { requests(of: root) >= Self.requestsPerRoot }

    package mutating func count(_ root: TraceID) { counts[Self.slot(of: root)] = (root, requests(of: root) + 1) }

    private func requests(of root: TraceID) -> Int {
        guard let entry = counts[Self.slot(of: root)], entry.root == root else { return 0 }
        return entry.requests
    }

    private static func slot(of root: TraceID) -> UInt64 { root.low % slots }
}
