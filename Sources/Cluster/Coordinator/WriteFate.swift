/// The fate of a write that too few replicas have acknowledged, as far as its coordinator can tell from the item that
/// the key has now.
enum WriteFate: Equatable {
    /// The write took effect. `version` is that of the write, or of a later one that only repeated it.
    case effective(version: Version)
    /// The write has had no effect, and never will.
    case ineffective
    /// The item is older than the write, which may still take effect.
    case open
    /// Nobody can tell whether the write took effect: a later write has replaced the item, and the item's list of
    /// recent changes does not reach back far enough.
    case unknowable

    /// Decides whether a write took effect. `versions` are those under which it was sent to replicas, one after
    /// another. `item` is the present item of its key; nil if there is none. `isPlain` is true if the write did not
    /// depend on an earlier item, and `isFenced` if so many replicas have promised to refuse it that it can no longer
    /// reach a quorum.
    init(of versions: [Version], in item: StoredItem?, isPlain: Bool, isFenced: Bool) {
        let lineage = item?.lineage?.steps ?? []
        let present = item?.version ?? .zero
        if let version = versions.last(where: { version in
            version == present || lineage.contains { $0.version == version }
        }) {
            self = .effective(version: version)
            return
        }
        let plain = item?.plainVersion ?? .zero
        // A plain write counts as effective if a plain write with a higher version has overtaken it: it was replaced at
        // once. The two were under way at the same time: if the other had ended before this write began, this write
        // would have received the higher version.
        if isPlain, let version = versions.last(where: { $0 <= plain }) {
            self = .effective(version: version)
        } else if versions.contains(where: { $0 < plain }) {
            self = .unknowable
        } else if let oldest = lineage.first?.version, item?.lineage?.isCut ?? false,
            versions.contains(where: { $0 < oldest }), !PlantedFault.cutIgnored.isPlanted
        {
            self = .unknowable
        } else if !isFenced, versions.contains(where: { $0 > present }) {
            self = .open
        } else {
            self = .ineffective
        }
    }
}

extension WriteFate {
    var conclusion: FenceEvent.Conclusion? {
        switch self {
        case .effective: .tookEffect
        case .ineffective: .anew
        case .unknowable: .unknown
        case .open: nil
        }
    }
}
