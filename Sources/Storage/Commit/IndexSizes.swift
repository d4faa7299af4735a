internal import Model

/// Estimates the bytes of each table's secondary indexes: RocksDB's figure for their ranges in its files, and the rows
/// that were written since its last flush. Commit thread only.
struct IndexSizes {
    private var unflushed: [IndexPlace: UInt64] = [:]
    private var inFiles: [IndexPlace: UInt64] = [:]
    private var fileBytes: UInt64 = 0
    private var unflushedRows: UInt64 = 0
    private(set) var byTable: [TableID: UInt64] = [:]

    mutating func add(_ bytes: Int, to place: IndexPlace) { unflushed[place, default: 0] += UInt64(bytes) }

    /// Asks for the size of an index only when the files have changed.
    mutating func refresh(_ indexes: [TableID: [IndexDefinition]], in database: Database) {
        // A store that has never had an index lacks their column family.
        guard indexes.values.contains(where: { !$0.isEmpty }) else {
            self = IndexSizes()
            return
        }
        let (bytes, rows) = (database.tableFileBytes(of: .secondary), database.unflushedRows(of: .secondary))
        if rows < unflushedRows { unflushed = [:] }
        if bytes != fileBytes { inFiles = [:] }
        (fileBytes, unflushedRows) = (bytes, rows)
        byTable = [:]
        for (table, definitions) in indexes {
            for place in definitions.map({ IndexPlace(table, $0.id) }) {
                let stored =
                    inFiles[place]
                    ?? database.fileBytes(from: SecondaryRow.key(place), to: SecondaryRow.end(place), in: .secondary)
                inFiles[place] = stored
                byTable[table, default: 0] += stored + (unflushed[place] ?? 0)
            }
        }
    }
}
