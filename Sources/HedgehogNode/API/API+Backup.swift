internal import Base
internal import Cluster
internal import HTTP
internal import HTTPServer

// The routes with which `hedgehogctl` backs up and restores tables, one page of rows with each request.
extension API {
    private struct BackupBody: Decodable {
        let table: String
        let after: String?
    }

    /// Answers a backup command with one page of the rows that this node holds of a table, beginning after the key
    /// `after`.
    func backUp(_ exchange: Exchange) throws(Failure) {
        try requireOperator(exchange)
        let command = try BackupBody(
            jsonBody: takeBody(exchange), required: #""table" that is a string; an example is {"table":"users"}"#)
        let table = try tableToBackUp(Array(command.table.utf8)).state
        var request = PageRequest(table: table)
        request.after = command.after.map { Array($0.utf8) }
        request.limit = BackupLimits.rowsPerPage
        request.maximumBytes = BackupLimits.bytesPerPage
        node.member.readOwnRows(request) { answer in
            guard exchange.isOpen else { return }
            switch answer {
            case .page(let rows):
                exchange.answer(
                    .ok, BackupPage(table: table, rows: rows).encoded, contentType: "application/octet-stream",
                    isCompressible: false)
            case .tableDeleted: exchange.fail(.noSuchTable(Array(command.table.utf8)))
            default: exchange.fail(.notBackedUp(answer.explanation))
            }
        }
    }

    /// Stores the rows of one page of a backup in the table whose name the page gives.
    func restore(_ exchange: Exchange) throws(Failure) {
        try requireOperator(exchange)
        let page: BackupPage
        do throws(WireError) {
            page = try BackupPage(decoding: takeBody(exchange))
        } catch {
            throw .notABackupPage(error)
        }
        let table = try tableToBackUp(Array(page.table.name.description.utf8)).state
        node.member.restore(page.rows.entries, table: table) { [self] problem in
            guard exchange.isOpen else { return }
            if let problem { return exchange.fail(failure(problem, .write)) }
            exchange.answer(.ok, JSONWriter.line { $0.member("rows", page.rows.entries.count) })
        }
    }

    private func tableToBackUp(_ name: [UInt8]) throws(Failure) -> LiveTable {
        guard let table = node.tables[name] else {
            try requireCatalog()
            throw .noSuchTable(name)
        }
        return table
    }
}
