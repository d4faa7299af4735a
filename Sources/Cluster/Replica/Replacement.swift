// The rule that decides which of two entries of one key a replica keeps. All nodes use the same rule, so that their
// replicas become equal.

extension HeldVersion {
    /// Whether this entry replaces `held`: only if its version is newer. Two values with the same version indicate a
    /// defect elsewhere; the one with the larger checksum is kept then, so that replicas still converge. The rule also
    /// applies to an earlier entry of the same batch, which is not on disk yet. [Otherwise: version 12 and then version
    /// 11 arrive in one batch, and version 11 is kept.]
    package func replaces(_ held: HeldVersion, ofSameBatch: Bool = false) -> Bool {
        if ofSameBatch, PlantedFault.olderWinsInBatch.isPlanted { return true }
        return version != held.version ? version > held.version : checksum > held.checksum
    }
}
