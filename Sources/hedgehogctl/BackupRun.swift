internal import Authentication
internal import Base
internal import Cluster
#if canImport(Glibc)
internal import Glibc
#else
internal import Darwin
#endif

/// Makes a backup: copies the rows of all tables from all nodes into a folder, one node after the other.
///
/// Clients go on writing meanwhile, so the backup has each key in some state that it had while the backup was made. A
/// write that was acknowledged before the backup began is on at least W replicas of its key; so the backup has it if
/// fewer than W nodes are missing.
final class BackupRun {
    private let session: Session
    private let folder: String
    private let secret: ClusterSecret?
    private let progress = TransferProgress()
    private var generations: [String: UInt64] = [:]
    private var copiedRows = 0

    init(_ session: Session, folder: String, secret: ClusterSecret?) {
        self.session = session
        self.folder = folder
        self.secret = secret
    }

    func run() throws -> BackupManifest {
        try makeFolder()
        let began = BackupManifest.now()
        let cluster = try ClusterStatus(decodingJSON: session.answer(to: .clusterStatus).body)
        let tables = try tableNames()
        var parts: [BackupManifest.Part] = []
        var missing: [String] = []
        for node in cluster.nodes {
            do {
                parts.append(try copy(node, tables))
                progress.end()
                if session.format == .table {
                    try session.output.write("\(printable(node.id)): \(parts[parts.count - 1].rows) rows\n")
                    try session.output.flush()
                }
            } catch let failure as ControlFailure where failure.isOfServer {
                progress.end()
                Output.complain("\(printable(node.id)) is not in the backup: \(failure)")
                missing.append(node.id)
                guard missing.count < cluster.writeQuorum else { throw ControlFailure.backupIncomplete(missing) }
            }
        }
        try Self.requireSamePlacement(cluster, ClusterStatus(decodingJSON: session.answer(to: .clusterStatus).body))
        // If a table was deleted while the backup was made, the backup has only some of the table's rows. So the table
        // is left out of the backup's list of tables.
        let remaining = Set(try tableNames())
        var manifest = BackupManifest(
            cluster: cluster.clusterId ?? "", began: began, ended: BackupManifest.now(),
            tables: tables.filter(remaining.contains).map { .init(name: $0, generation: generations[$0] ?? 0) },
            parts: parts, missing: missing)
        manifest.gcGraceMilliseconds = cluster.gcGraceMs
        try write(manifest)
        try manifest.checkDuration()
        return manifest
    }

    /// Throws unless the nodes and W that were read `before` the backup have applied to all of it. [Otherwise: N is
    /// lowered to 1, the other replicas remove their rows, and the backup succeeds without one node.]
    static func requireSamePlacement(_ before: ClusterStatus, _ after: ClusterStatus) throws(ControlFailure) {
        guard before.epoch == after.epoch, before.change?.phase != "rescue" else { throw .backupDuringChange }
    }

    private func makeFolder() throws(ControlFailure) {
        guard mkdir(folder, 0o700) != 0 else { return }
        let reason = errno == EEXIST ? "it exists; name a new folder" : String(cString: strerror(errno))
        throw .unwritableFile(folder, reason: reason)
    }

    /// The names of all tables, in the order in which their rows are in the backup.
    private func tableNames() throws -> [String] {
        try TableList(decodingJSON: session.answer(to: .listTables).body).tables.map(\.name).sorted()
    }

    private func copy(_ node: NodeList.Entry, _ tables: [String]) throws -> BackupManifest.Part {
        let address = try session.address(of: node)
        let writer = try BackupPartWriter(node: node.id, folder: folder)
        for table in tables {
            var after: String?
            repeat {
                guard let bytes = try nextPage(of: table, after: after, at: address) else { break }
                let page: BackupPage
                do throws(WireError) {
                    page = try BackupPage(decoding: bytes)
                } catch {
                    throw ControlFailure.invalidAnswer("it is not a page of a backup: \(error)")
                }
                generations[table] = max(generations[table] ?? 0, page.table.generation)
                try writer.append(bytes, rows: page.rows.entries.count)
                copiedRows += page.rows.entries.count
                progress.show(copiedRows, share: nil)
                after = page.rows.next.map { String(decoding: $0.bytes, as: UTF8.self) }
            } while after != nil
        }
        return try writer.finish()
    }

    /// Requests the next page of a table's rows from one node. Returns nil if the table was deleted meanwhile.
    private func nextPage(of table: String, after: String?, at address: ServerAddress) throws -> [UInt8]? {
        do {
            return try session.patientAnswer(to: .backUp(table, after: after, secret: secret), at: address).body
        } catch ControlFailure.refused(let refusal) where refusal.code == "table_not_found" {
            return nil
        }
    }

    private func write(_ manifest: BackupManifest) throws {
        let path = folder + "/" + BackupManifest.fileName
        let descriptor = open(path + ".new", O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else {
            throw ControlFailure.unwritableFile(path, reason: String(cString: strerror(errno)))
        }
        defer { close(descriptor) }
        let output = Output(descriptor: descriptor)
        try output.write(manifest.encoded())
        try output.flush()
        guard fsync(descriptor) == 0, rename(path + ".new", path) == 0 else {
            throw ControlFailure.unwritableFile(path, reason: String(cString: strerror(errno)))
        }
    }
}
