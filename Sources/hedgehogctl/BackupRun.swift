internal import Authentication
internal import Base
internal import Model
#if canImport(Glibc)
internal import Glibc
#else
internal import Darwin
#endif

/// Makes a backup: reads each table from all nodes, page by page, and writes the newest version of each item.
///
/// Clients go on writing meanwhile, so the backup has each key in some state that it had while the backup was made. A
/// write that was acknowledged before the backup began is on at least W replicas of its key; so the backup has it if
/// fewer than W nodes are missing.
final class BackupRun {
    private let session: Session
    private let folder: String
    private let secret: ClusterSecret?
    private let progress = TransferProgress()
    private var expectedRows: Int?
    private var format: Int = BackupManifest.currentFormat

    init(_ session: Session, folder: String, secret: ClusterSecret?) {
        self.session = session
        self.folder = folder
        self.secret = secret
    }

    /// Backs up the tables `names`, or all if there are none. A backup that fails leaves no folder.
    func run(tables names: [String], allowsPartial: Bool) throws -> BackupManifest {
        try makePrivateFolder(folder)
        defer { progress.end() }
        Interruption.watch()
        do {
            let manifest = try copy(Set(names), allowsPartial: allowsPartial)
            try write(manifest)
            return manifest
        } catch {
            for file in [BackupManifest.fileName, BackupManifest.fileName + ".new", BackupPartWriter.fileName] {
                unlink(folder + "/" + file)
            }
            rmdir(folder)
            throw error
        }
    }

    private func copy(_ names: Set<String>, allowsPartial: Bool) throws -> BackupManifest {
        let began = BackupManifest.now()
        let cluster = try session.clusterStatus(secret: secret)
        let listed = try tables(names)
        if listed.allSatisfy({ $0.itemCount >= 0 }) { expectedRows = listed.reduce(0) { $0 + $1.itemCount } }
        let sources = BackupSources(session, cluster, secret: secret, allowsPartial: allowsPartial, progress: progress)
        let writer = try BackupPartWriter(folder: folder)
        let copied = try listed.map(\.name).sorted().map { try copy($0, from: sources, to: writer) }
        try Self.requireSamePlacement(cluster, session.clusterStatus(secret: secret))
        // If a table was deleted while the backup was made, the backup has only some of the table's rows. So the table
        // is left out of the backup's list of tables.
        let remaining = Set(try tables(names).map(\.name))
        var manifest = BackupManifest(
            cluster: cluster.clusterId ?? "", began: began, ended: BackupManifest.now(),
            tables: copied.filter { remaining.contains($0.name) }, parts: [try writer.finish()],
            missing: sources.missing)
        manifest.format = format
        (manifest.nodes, manifest.partial) = (sources.nodes.map(\.id), sources.isPartial)
        return manifest
    }

    /// Throws unless the nodes and W that were read `before` the backup have applied to all of it. [Otherwise: N is
    /// lowered to 1, the other replicas remove their rows, and the backup succeeds without one node.]
    static func requireSamePlacement(_ before: ClusterStatus, _ after: ClusterStatus) throws(ControlFailure) {
        guard before.epoch == after.epoch, before.change?.phase != "rescue" else { throw .backupDuringChange }
    }

    /// Returns the tables `names`, or all if there are none. Throws if the cluster lacks one of them.
    private func tables(_ names: Set<String>) throws -> [TableList.Entry] {
        let all = try session.tables(secret: secret)
        if let unknown = names.subtracting(all.map(\.name)).min() {
            throw ControlFailure.noSuchTable(unknown, in: "the cluster", known: all.map(\.name))
        }
        return all.filter { names.isEmpty || names.contains($0.name) }
    }

    private func copy(
        _ name: String, from sources: BackupSources, to writer: BackupPartWriter
    ) throws -> BackupManifest.Table {
        var (generation, first): (UInt64, Int) = (0, writer.part.rows)
        var after: ItemKey?
        while let page = try sources.page(of: name, after: after) {
            if Interruption.hasCome { throw ControlFailure.interrupted }
            // If the table was deleted and created again meanwhile, the rows so far no longer count.
            if page.table.generation != generation { (generation, first) = (page.table.generation, writer.part.rows) }
            let items = page.rows.entries.filter { !$0.item.isTombstone }.map {
                Page.Entry(key: $0.key, item: $0.item.listed(with: $0.item.value))
            }
            let options = page.table.options
            if !options.isEmpty || items.contains(where: \.item.needsTableOptionsLevel) {
                format = BackupManifest.formatWithOptions
            }
            let content = BackupPage(table: page.table.brief, rows: Page(entries: items, next: nil))
            if !items.isEmpty { try writer.append(content) }
            progress.show(writer.part.rows, share: expectedRows.map { Double(writer.part.rows) / Double(max($0, 1)) })
            guard let next = page.rows.next else {
                let hex = options.encoded.hexDigits
                return BackupManifest.Table(
                    name: name, generation: generation, rows: writer.part.rows - first,
                    options: hex.isEmpty ? nil : String(decoding: hex, as: UTF8.self))
            }
            after = next
        }
        return BackupManifest.Table(name: name, generation: 0, rows: 0)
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
        guard fsync(descriptor) == 0, rename(path + ".new", path) == 0, sync(folder), sync(folder + "/..") else {
            throw ControlFailure.unwritableFile(path, reason: String(cString: strerror(errno)))
        }
    }

    /// Makes the names in a folder durable, where its rights and its file system allow that.
    private func sync(_ folder: String) -> Bool {
        let descriptor = open(folder, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return errno == EACCES }
        defer { close(descriptor) }
        return fsync(descriptor) == 0 || errno == EINVAL
    }
}
