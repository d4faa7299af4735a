internal import Authentication
internal import Cluster

/// Stores the rows of a backup in a cluster, which may have any number of nodes. Rows keep their versions, so to
/// restore them twice does no harm.
final class RestoreRun {
    private let session: Session
    private let backup: Backup
    private let secret: ClusterSecret?
    private let progress = TransferProgress()
    private(set) var rowCount = 0

    init(_ session: Session, _ backup: Backup, secret: ClusterSecret?) {
        self.session = session
        self.backup = backup
        self.secret = secret
    }

    /// Restores the backup. Throws before anything is changed if the backup is damaged, or if one of its tables already
    /// has items in the cluster. If `continues` is true, such items are allowed, to complete an interrupted restore.
    func run(continues: Bool) throws {
        try backup.verify()
        let known = try TableList(decodingJSON: session.answer(to: .listTables).body).tables
        let names = Set(backup.manifest.tables.map(\.name))
        let filled = known.filter { names.contains($0.name) && $0.itemCount != 0 }.map(\.name)
        guard continues || filled.isEmpty else { throw ControlFailure.tablesNotEmpty(filled) }
        for table in names.subtracting(known.map(\.name)).sorted() {
            _ = try session.patientAnswer(to: .createTable(table))
        }
        var rows = try backup.rows()
        var waiting: [Page.Entry] = []
        var bytes = 0
        var table = 0
        while let row = try rows.next() {
            if row.table != table || waiting.count >= BackupLimits.rowsPerPage || bytes >= BackupLimits.bytesPerPage {
                try send(&waiting, to: table)
                bytes = 0
            }
            table = row.table
            waiting.append(row.entry)
            bytes += row.entry.key.bytes.count + row.entry.item.value.count
        }
        try send(&waiting, to: table)
        progress.end()
    }

    private func send(_ rows: inout [Page.Entry], to index: Int) throws {
        guard !rows.isEmpty else { return }
        let table = backup.manifest.tables[index]
        guard let name = try? TableName(validating: Array(table.name.utf8)) else {
            throw ControlFailure.damagedBackup("\(printable(table.name)) is not the name of a table")
        }
        let state = TableState(
            name: name, generation: table.generation, isDeleted: false, createdAtMilliseconds: 0)
        let page = BackupPage(table: state, rows: Page(entries: rows, next: nil))
        _ = try session.patientAnswer(to: .restore(page.encoded, secret: secret))
        rowCount += rows.count
        rows = []
        progress.show(rowCount, share: nil)
    }
}
