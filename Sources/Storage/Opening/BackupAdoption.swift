internal import Base
internal import Cluster
#if canImport(Glibc)
internal import Glibc
#else
internal import Darwin
#endif

/// Detaches a data directory from its cluster, so that its node bootstraps a new one with the same tables and items.
/// For directories that were restored from copies: other members may know a later state of them.
///
/// It replaces the store id and removes all that is known of the members, all hints, and the promises to refuse old
/// writes. Items, tombstones and tables keep their versions. It also removes the purge marks: the clocks up to which
/// tombstones were purged, and up to which a missing row counts as deleted. [Otherwise: A was copied while it lacked a
/// row, and B after a later purge. A adopts B's mark, and takes the row for a deleted one.]
package struct BackupAdoption {
    package let nodeID: String
    package let liveTables: Int

    /// Detaches the data directory from its cluster, so that its node can bootstrap a new one. The change is synced to
    /// the disk. The node must not be running.
    package init(directory: String) throws(StoreOpenError) {
        guard access(directory + "/CURRENT", F_OK) == 0 else {
            throw .notAStore(directory: directory, why: "it has no file CURRENT; name the data directory of one node")
        }
        let engine = try Engine(directory: directory, blockCacheBytes: 1 << 20, openFiles: StoreOptions().openFiles)
        defer { engine.close() }
        guard let database = engine.commitThreadDatabase else { preconditionFailure("a new engine has no database") }
        let meta = MetaReader(database: database, directory: directory)
        guard let format: UInt32 = try meta.number(MetaRow.format) else {
            throw .notAStore(directory: directory, why: "there is no format row")
        }
        guard StoreIdentity.readableFormats.contains(format) else {
            throw .otherFormat(
                directory: directory, stored: Int(format), supported: Int(StoreIdentity.supportedFormat))
        }
        nodeID = String(decoding: try meta.bytes(MetaRow.node) ?? [], as: UTF8.self)
        liveTables = Catalog(try meta.tables()).liveIDs.count
        do throws(RocksFailure) {
            try database.write(Self.changes(of: database), synced: true)
        } catch {
            throw StoreOpenError(error, directory: directory)
        }
    }

    private static func changes(of database: Database) -> WriteBatch {
        var random = SystemRandomNumberGenerator()
        let batch = WriteBatch()
        let meta = database.handle(.meta)
        batch.put(meta, key: MetaRow.store, value: MetaRow.storeID(StoreID(using: &random)))
        for row in [ClusterRow.record, .nextRecord, .recovery, .time] { batch.delete(meta, key: MetaRow.key(row)) }
        for range in [MetaRow.members, MetaRow.purgeMarks, MetaRow.hintTotals, MetaRow.fences] {
            batch.deleteRange(meta, start: range.lower, end: range.upper)
        }
        batch.deleteRange(database.handle(.hints), start: [], end: [UInt8](repeating: 0xFF, count: 12))
        return batch
    }
}
