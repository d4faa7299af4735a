internal import Cluster

/// How the chances of conditional writes to take one round have ended in a run.
package struct OfferCounts: Sendable {
    /// One count for each `OfferResult`, in the order of its cases.
    package private(set) var counts: [Int]

    package init() { counts = OfferResult.allCases.map { _ in 0 } }

    /// Takes the counts that a worker process reports. Returns nil if their number is wrong.
    package init?(counts: [Int]) {
        guard counts.count == OfferResult.allCases.count else { return nil }
        self.counts = counts
    }

    subscript(result: OfferResult) -> Int {
        get { counts[Self.index(of: result)] }
        set { counts[Self.index(of: result)] = newValue }
    }

    package mutating func add(_ other: OfferCounts) { counts = zip(counts, other.counts).map { $0 + $1 } }

    package var summary: String {
        let others = OfferResult.allCases.filter { $0 != .accepted }.map { "\($0.rawValue) \(self[$0])" }
        return "\(self[.accepted]) offers accepted (withheld or failed: \(others.joined(separator: ", ")))"
    }

    private static func index(of result: OfferResult) -> Int { OfferResult.allCases.prefix { $0 != result }.count }
}
