/// How much the repair mechanisms did in a run: hinted handoff, anti-entropy, tombstone purge and disk recovery.
package struct RepairCounts: Sendable {
    package var hintsDelivered = 0
    /// The number of rows that anti-entropy copied between replicas during a simulated run.
    package var rowsRepaired = 0
    package var tombstonesPurged = 0
    package var disksRecovered = 0

    package init() {}

    /// Creates the counts from the list that a simulation worker process reports: hints delivered, rows repaired,
    /// tombstones purged and disks recovered. If the list has another length, all counts are 0.
    package init(counts: [Int]) {
        guard counts.count == 4 else { return }
        (hintsDelivered, rowsRepaired, tombstonesPurged, disksRecovered) = (counts[0], counts[1], counts[2], counts[3])
    }

    package var counts: [Int] { [hintsDelivered, rowsRepaired, tombstonesPurged, disksRecovered] }

    package mutating func add(_ other: RepairCounts) {
        self = RepairCounts(counts: zip(counts, other.counts).map { $0 + $1 })
    }
}
