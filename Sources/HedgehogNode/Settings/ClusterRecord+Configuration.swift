internal import Cluster

extension ClusterRecord {
    /// Compares the explicitly given settings of a node with the cluster record, which holds the members and the
    /// settings that they share. Returns a sentence about the first setting that differs, with both values; nil if all
    /// agree. `ours` is the number of partitions of the data directory.
    func contradiction(of cluster: ClusterConfiguration, partitions ours: Int) -> String? {
        // `--bootstrap-expect`, the number of members of a new cluster, is checked only while the cluster has its first
        // members. Once members were added or removed, a different number is no error.
        let expected = previousHash == 0 && cluster.bootstrapExpect > 0 ? members.count : cluster.bootstrapExpect
        let given: [(Setting, stored: UInt64, given: UInt64, unit: String)] = [
            (.bootstrapExpect, UInt64(expected), UInt64(cluster.bootstrapExpect), ""),
            (.replicas, UInt64(quorums.replicas), UInt64(min(cluster.replicas, current.members.count)), ""),
            (.readQuorum, UInt64(quorums.read), UInt64(cluster.readQuorum ?? quorums.read), ""),
            (.writeQuorum, UInt64(quorums.write), UInt64(cluster.writeQuorum ?? quorums.write), ""),
            (.gcGrace, gcGraceMilliseconds, cluster.gcGraceMilliseconds, "ms"),
            (.hintWindow, hintWindowMilliseconds, cluster.hintWindowMilliseconds, "ms"),
        ]
        if let first = given.first(where: { cluster.fixedSettingsGiven.contains($0.0) && $0.stored != $0.given }) {
            return Self.contradiction(first.0, "\(first.given)\(first.unit)", "\(first.stored)\(first.unit)")
        }
        return partitions == ours ? nil : Self.contradiction(.partitions, "\(ours)", "\(partitions)")
    }

    static func contradiction(_ setting: Setting, _ given: String, _ stored: String) -> String {
        "--\(setting.rawValue) is \(given), but the cluster's bootstrap fixed it at \(stored); "
            + "remove the setting or give the same value"
    }
}
