/// The rows whose offers a replica has accepted, while the grantor has yet to store them. It stores them last, often
/// after the client has its answer. So reads through this node do not rely on it meanwhile. [Otherwise: a client edits
/// an item, and its next eventual read returns the old one.]
final class OfferedRows {
    private var rows: [RowPlace: (row: StoredItem, grantor: MemberIndex)] = [:]

    subscript(place: RowPlace) -> StoredItem? { rows.isEmpty ? nil : rows[place]?.row }

    /// Returns the replica that has yet to store an offered row of the key; nil if there is none.
    func grantor(at place: @autoclosure () -> RowPlace) -> MemberIndex? {
        rows.isEmpty || PlantedFault.offeredRowNotRead.isPlanted ? nil : rows[place()]?.grantor
    }

    func insert(_ row: StoredItem, at place: RowPlace, grantor: MemberIndex) { rows[place] = (row, grantor) }

    /// A later offer of the key stays.
    func remove(_ version: Version, at place: RowPlace) {
        guard let index = rows.index(forKey: place), rows.values[index].row.version == version else { return }
        rows.remove(at: index)
    }
}
