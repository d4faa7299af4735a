internal import CRocksDB
internal import CTableFile

/// One of the sorted, unchanging files (SST files) in which RocksDB keeps its rows.
struct TableFile {
    let name: String
    let bytes: Int
    /// Nil for a file of an unfinished copy of a column family.
    let family: Family?

    /// Checks all blocks of a table file, including its index and its Bloom filter. Returns the first damage; nil if
    /// there is none, or if a compaction has removed the file.
    func findDamage(in directory: String) -> DamagedPlace? {
        let path = directory + "/" + name
        guard let message = hedgehog_find_table_file_damage(path) else { return nil }
        defer { rocksdb_free(message) }
        let place = DamagedPlace(reason: String(cString: message))
        return place.file == nil ? DamagedPlace(reason: "\(place.reason) in \(path)") : place
    }
}
