internal import Base
internal import Cluster

/// Reads the keys that one table has in a Merkle tree leaf from the column family `index`, in ascending order.
struct LeafKeys {
    private let table: TableID
    /// Nil if all rows of the table come before the row after which the reading starts.
    private let index: RowIterator?
    private var hasBegun = false

    init(of table: TableID, from start: LeafRequest, in database: Database, at snapshot: Snapshot) {
        self.table = table
        if let after = start.after, table < after.table {
            index = nil
            return
        }
        let leaf = LeafAddress(table: table, place: start.place)
        let lower = start.after.flatMap { $0.table == table ? RowKey.index(leaf, $0.key.bytes) + [0] : nil }
        let prefix = RowKey.leaf(leaf)
        index = database.rows(.index, lower: lower ?? prefix, upper: prefix + [0xFF], at: snapshot)
    }

    /// Returns the next row of the leaf, or nil if there is none. It must not be called again after that.
    mutating func next() throws(StoreError) -> RowPlace? {
        guard let index else { return nil }
        if hasBegun { index.step(reverse: false) } else { index.seekToFirst() }
        hasBegun = true
        guard index.isAtRow else {
            do throws(RocksFailure) {
                try index.check()
            } catch {
                throw StoreError(error)
            }
            return nil
        }
        let key = index.withRow { row, _ in RowKey.indexKey(of: row) }
        guard let key else { throw .damaged("an index row of table \(table.rawValue.hex) has an invalid key") }
        return RowPlace(table: table, key: key)
    }

    static func missingRecord(of place: RowPlace) -> StoreError {
        let key = String(repairing: place.key.bytes.span)
        return .damaged("key \(key) of table \(place.table.rawValue.hex) is in the index but has no record")
    }
}
