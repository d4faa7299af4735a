// A handle tells where the numbers of a metric series are stored. It is made when a node, a table or a peer appears, or
// at the first request with new label values, so that later updates of the series need no look-up by name. It is valid
// only for the registry that made it, until its series is removed.

package struct Counter: Equatable, BitwiseCopyable, Sendable {
    let slot: Int32
}

package struct Gauge: Equatable, Sendable {
    let slot: Int32
}

/// The handle of a histogram. A histogram stores one number for each bucket bound, one for values above the last bound,
/// and one for the sum of all values. The counts of its native buckets follow, if it has any.
package struct Histogram: Equatable, BitwiseCopyable, Sendable {
    let slot: Int32
    let firstBound: Int32
    let boundCount: Int16
    let hasNativeBuckets: Bool

    static func slotCount(boundCount: Int) -> Int { boundCount + 2 }
}
