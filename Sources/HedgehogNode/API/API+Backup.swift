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
            jsonBody: takeBody(exchange), .atLeast(["table", "after"]),
            required: #""table" that is a string; an example is {"table":"users"}"#)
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

    /// Stores the rows of one page of a backup in the table whose name the page gives, unless it has newer items. The
    /// answer is an error if any row fails.
    func restore(_ exchange: Exchange) throws(Failure) {
        try requireOperator(exchange)
        try restore(takeBody(exchange), .replaceOlder, exchange) { outcomes, failure in
            if let failure { return exchange.fail(failure) }
            exchange.answer(.ok, JSONWriter.line { $0.member("rows", outcomes.count) })
        }
    }

    /// Restores a page by the policy that the byte after it names, and answers with the outcome of each row.
    func restoreRows(_ exchange: Exchange) throws(Failure) {
        try requireOperator(exchange)
        var body = takeBody(exchange)
        guard let policy = body.popLast().flatMap(RestorePolicy.init) else { throw .notABackupPage(.notOurs) }
        try restore(body, policy, exchange) { outcomes, failure in
            exchange.context.failure = failure?.message
            exchange.answer(.ok, JSONWriter.line {
                $0.array("outcomes", outcomes) { $0.text($1.rawValue) }
                failure?.writeMembers(to: &$0)
            })
        }
    }

    private func restore(
        _ body: [UInt8], _ policy: RestorePolicy, _ exchange: Exchange,
        answer: @escaping ([RestoreOutcome], Failure?) -> Void
    ) throws(Failure) {
        let page: BackupPage
        do throws(WireError) {
            page = try BackupPage(decoding: body)
        } catch {
            throw .notABackupPage(error)
        }
        let name = Array(page.table.name.description.utf8)
        let (table, trace) = (try tableToBackUp(name).state, exchange.context.requestTrace)
        node.member.restore(page.rows.entries, table: table, policy, trace: trace) { [self] report in
            node.recorder.coordinator.countRestored(report.outcomes)
            guard exchange.isOpen else { return }
            switch report.obstacle {
            case nil: answer(report.outcomes, nil)
            case .unavailable(let unavailable): answer(report.outcomes, failure(unavailable, .write))
            case .noTable: exchange.fail(.noSuchTable(name))
            }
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
