internal import Authentication
internal import Base
internal import Model
#if canImport(Glibc)
internal import Glibc
#else
internal import Darwin
#endif

/// Makes a backup: reads each table of a snapshot of the cluster, page by page, and writes its items.
///
/// If the cluster takes no snapshot, the backup reads all nodes while clients go on writing, and has each key in some
/// state that it had meanwhile. A write that was acknowledged before the backup began is on at least W replicas of its
/// key; so the backup has it if fewer than W nodes are missing.
final class BackupRun {
    /// How many snapshots a backup may lose with the nodes that hold them.
    private static let snapshots: Int = 3

    private let earlier: Backup?
    private let session: Session
    private let folder: String
    private let secret: ClusterSecret?
    private let progress = TransferProgress()
    private var expectedRows: Int?
    private var readRows: Int = 0
    /// Whether the cluster may have had transactions, as the last snapshot has told.
    private var hasTransactions: Bool = true
    private var format: Int = BackupManifest.currentFormat

    /// With an `earlier` backup, only the differences are saved.
    init(_ session: Session, folder: String, since earlier: Backup?, secret: ClusterSecret?) {
        self.earlier = earlier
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
            if names.isEmpty, manifest.partial != true { noteInCluster() }
            return manifest
        } catch {
            for file in [BackupManifest.fileName, BackupManifest.fileName + ".new", BackupPartWriter.fileName] {
                unlink(folder + "/" + file)
            }
            rmdir(folder)
            throw error
        }
    }

    private func noteInCluster() {
        do {
            _ = try session.answer(to: .snapshot("note", secret: secret), at: session.address)
        } catch ControlFailure.refused(let refusal) where refusal.status < 500 {
            // A cluster below feature level 5 keeps no such note.
        } catch {
            Output.complain("the backup is complete, but the cluster has not noted its time: \(error)")
        }
    }

    private func copy(_ names: Set<String>, allowsPartial: Bool, attempt: Int = 1) throws -> BackupManifest {
        let began = BackupManifest.now()
        let cluster = try session.clusterStatus(secret: secret)
        let listed = try tables(names)
        if listed.allSatisfy({ $0.itemCount >= 0 }) { expectedRows = listed.reduce(0) { $0 + $1.itemCount } }
        readRows = 0
        let obstacle: BackupSnapshot.Obstacle
        do {
            return try copy(names, from: try BackupSnapshot(session, secret: secret), of: cluster, began: began)
        } catch let refusal as BackupSnapshot.Obstacle {
            obstacle = refusal
        } catch ControlFailure.snapshotLost(let reason) where attempt < Self.snapshots {
            progress.end()
            Output.complain("the backup begins again, because its snapshot was lost: \(reason)")
            return try copy(names, allowsPartial: allowsPartial, attempt: attempt + 1)
        } catch ControlFailure.snapshotLost(let reason) {
            obstacle = BackupSnapshot.Obstacle(reason: reason, hasTransactions: hasTransactions)
        }
        guard earlier == nil, allowsPartial || !obstacle.hasTransactions else {
            throw ControlFailure.noSnapshot(reason: obstacle.reason, isIncrement: earlier != nil)
        }
        var manifest = try copy(names, listed, fromNodesOf: cluster, began: began, allowsPartial: allowsPartial)
        Output.complain("the backup is no snapshot of one instant: \(printable(obstacle.reason))")
        if obstacle.hasTransactions { manifest.partial = true }
        return manifest
    }

    private func copy(
        _ names: Set<String>, from snapshot: BackupSnapshot, of cluster: ClusterStatus, began: String
    ) throws -> BackupManifest {
        hasTransactions = snapshot.hasTransactions
        let writer = try BackupPartWriter(folder: folder)
        let copied: [BackupManifest.Table]
        let difference = try earlier.map { try BackupDifference(of: snapshot, since: $0) }
        do {
            if let unknown = names.subtracting(snapshot.tables.keys).min() {
                throw ControlFailure.noSuchTable(unknown, in: "the cluster", known: snapshot.tables.keys.sorted())
            }
            let wanted = names.isEmpty ? snapshot.tables.keys.sorted() : names.sorted()
            copied = try wanted.map { try copy($0, reading: snapshot.page, to: writer, difference) }
        } catch {
            _ = try? snapshot.end()
            throw error
        }
        let end = try snapshot.end()
        try difference?.finish()
        progress.end()
        for (node, problem) in zip(end.missing, end.problems) {
            Output.complain(printable("\(node) is not in the backup: \(problem)"))
        }
        var manifest = BackupManifest(
            cluster: cluster.clusterId ?? "", began: began, ended: BackupManifest.now(), tables: copied,
            parts: [try writer.finish()], missing: end.missing)
        manifest.format = earlier == nil ? format : BackupManifest.incrementalFormat
        manifest.parent = earlier?.asParent
        manifest.nodes = end.nodes
        manifest.partial = false
        manifest.snapshot = true
        return manifest
    }

    private func copy(
        _ names: Set<String>, _ listed: [TableList.Entry], fromNodesOf cluster: ClusterStatus, began: String,
        allowsPartial: Bool
    ) throws -> BackupManifest {
        readRows = 0
        let sources = BackupSources(session, cluster, secret: secret, allowsPartial: allowsPartial, progress: progress)
        let writer = try BackupPartWriter(folder: folder)
        let copied = try listed.map(\.name).sorted().map { try copy($0, reading: sources.page, to: writer, nil) }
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
        _ name: String, reading read: (String, ItemKey?) throws -> BackupPage?, to writer: BackupPartWriter,
        _ difference: BackupDifference?
    ) throws -> BackupManifest.Table {
        var (generation, first): (UInt64, Int) = (0, readRows)
        var after: ItemKey?
        while let page = try read(name, after) {
            if Interruption.hasCome { throw ControlFailure.interrupted }
            // If the table was deleted and created again meanwhile, the rows so far no longer count.
            if page.table.generation != generation { (generation, first) = (page.table.generation, readRows) }
            let items = page.rows.entries.filter { !$0.item.isTombstone }.map {
                Page.Entry(key: $0.key, item: $0.item.listed(with: $0.item.value))
            }
            let options = page.table.options
            if !options.isEmpty || items.contains(where: \.item.needsTableOptionsLevel) {
                format = BackupManifest.formatWithOptions
            }
            func save(_ rows: [Page.Entry]) throws {
                guard !rows.isEmpty else { return }
                try writer.append(BackupPage(table: page.table.brief, rows: Page(entries: rows, next: nil)))
            }
            if let difference {
                try difference.compare(Page(entries: items, next: page.rows.next), of: name, save: save)
            } else {
                try save(items)
            }
            readRows += items.count
            progress.show(readRows, share: expectedRows.map { Double(readRows) / Double(max($0, 1)) })
            guard let next = page.rows.next else {
                let hex = options.encoded.hexDigits
                return BackupManifest.Table(
                    name: name, generation: generation, rows: readRows - first,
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
