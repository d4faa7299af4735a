internal import Cluster

/// Reads the items and tombstones of consecutive Merkle tree leaves for a node that copies their partition. Reads the
/// column families `index` and `items` from one snapshot, so that they agree even if a tombstone is removed meanwhile.
struct RowPageScan {
    private let database: Database
    private let snapshot: Snapshot
    private let damage: DamageRegister
    private(set) var builder: RowPage.Builder

    init(limit: Int, in database: Database, damage: DamageRegister) {
        self.database = database
        self.damage = damage
        snapshot = database.snapshot()
        builder = RowPage.Builder(limit: min(limit, StorageLimits.leafRows))
    }

    /// Adds the rows that one table has in a leaf, until the page is full. Requires: leaves are visited in ascending
    /// order, and so are the tables of each leaf.
    mutating func visit(_ table: TableID, from start: LeafRequest) throws(StoreError) {
        guard !builder.isFull else { return }
        var keys = LeafKeys(of: table, from: start, in: database, at: snapshot)
        while !builder.isFull, let place = try keys.next() {
            let found = try damage.reading(place) { () throws(StoreError) in try item(at: place) }
            builder.add(found, at: place)
        }
    }

    private func item(at place: RowPlace) throws(StoreError) -> StoredItem {
        let address = ItemAddress(table: place.table, key: place.key)
        guard let item = try database.item(address, tier: .snapshot(snapshot)) else {
            throw LeafKeys.missingRecord(of: place)
        }
        return item
    }
}
