/// The rows whose offers another replica has accepted, while this node's replica has yet to store them. It stores them
/// last, often after the client has its answer. So reads through this node do not rely on it meanwhile. [Otherwise: a
/// client edits an item, and its next eventual read returns the old one.]
final class OfferedRows {
    private var rows: [RowPlace: StoredItem] = [:]

    subscript(place: RowPlace) -> StoredItem? { rows.isEmpty ? nil : rows[place] }

    func contains(_ place: @autoclosure () -> RowPlace) -> Bool {
        !rows.isEmpty && rows.keys.contains(place()) && !PlantedFault.offeredRowNotRead.isPlanted
    }

    func insert(_ row: StoredItem, at place: RowPlace) { rows[place] = row }

    /// A later offer of the key stays.
    func remove(_ version: Version, at place: RowPlace) {
        guard let index = rows.index(forKey: place), rows.values[index].version == version else { return }
        rows.remove(at: index)
    }
}
