// The rules by which a replica promises to refuse writes of a key that are older than a conditional write (grants a
// fence), and keeps that promise. The store on the disk and the simulated stores of the tests share these rules, so
// that both decide alike.

extension PurgeMark {
    /// Decides whether a replica grants a fence: a promise to refuse writes of a key that are older than `version`, the
    /// version of a conditional write. `held` is the version of the item that the replica holds, and `standing` that of
    /// the fence which the key has already. The result is nil if the fence is granted and must be stored, `committed`
    /// if the same fence is stored already (the call is repeated after a lost answer), and `fenced` if it is refused.
    package func verdict(onFence version: Version, held: Version?, standing: Version?) -> WriteResult? {
        if standing == version { return .committed }
        let floor = [held, standing].compactMap(\.self).reduce(.deleted(at: promised)) { max($0, $1) }
        return version > floor ? nil : .fenced(by: floor)
    }
}

extension ReplicaWrite {
    /// The result of this write on a replica that holds the newer version `held`. It counts as an acknowledgement if
    /// every later state of the item includes the write. That is certain if both versions come from unconditional
    /// writes, and the replica has never promised to refuse writes below a higher version than this write's (granted a
    /// fence). `fenced` is the highest clock of all fences that the replica has ever granted.
    ///
    /// [Otherwise: a replica grants the fence of a conditional write. Then a plain write with a higher version arrives,
    /// and removes the fence. Then this write, below the fence, is acknowledged, because the replica holds a newer
    /// version. The conditional write reaches the other replicas. It was computed without this write, and hides it.]
    package func result(supersededBy held: HeldVersion, fenced: HybridTimestamp) -> WriteResult {
        if held.version == item.version { return .superseded(by: held.version) }
        let isIncluded = item.lineage == nil && !held.isConditional && item.version.clock > fenced
        return isIncluded ? .superseded(by: held.version) : .overtaken(by: held.version)
    }

    /// Whether the write must not be stored, because the replica has promised a conditional write to refuse versions of
    /// the key below `fence`. Copies of other replicas' items are no exception. [Otherwise: a conditional write was
    /// computed without a write that one replica holds. A read copies that write to others, and it is lost when the
    /// conditional write arrives.]
    package func isRefused(by fence: Version) -> Bool {
        if isRepair, PlantedFault.copyPassesFence.isPlanted { return false }
        return item.version < fence
    }
}
