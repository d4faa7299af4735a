internal import Cluster
internal import HTTP
internal import HTTPServer

// The route that deletes a table with all its items.
//
// A client or a proxy may normalise the path of an item to the path of its table, or of another table: RFC 3986 removes
// the segment `..`, also if it was written `%2e%2e`. So a request that deletes a table with its items must repeat the
// table's name in the parameter `confirm`, which no request for an item has. Without it only an empty table is deleted,
// for clients of the earlier HedgehogDB, which send no `confirm`. [Otherwise: an application deletes the item `..`, its
// HTTP library sends `DELETE /api/v1/tables/users`, and the whole table is lost.]
extension API {
    private struct DeleteTableBody: Decodable {
        let confirm: String?
    }

    func deleteTable(_ exchange: Exchange, _ table: LiveTable) throws(Failure) {
        let name = table.state.name
        let trace = exchange.context.requestTrace
        guard try isConfirmed(exchange, name) else { return deleteIfEmpty(exchange, table) }
        node.member.deleteTable(name, trace: trace) { [self] answer in
            finishChange(exchange, name, answer, status: .ok, "table deleted")
        }
    }

    /// Returns whether the request to delete a table confirms its name with `confirm` in the query or in the body.
    /// Throws if one of them names another table.
    private func isConfirmed(_ exchange: Exchange, _ name: TableName) throws(Failure) -> Bool {
        let query = exchange.context.query
        var given = [try query.single("confirm")].compactMap(\.self)
        let body = takeBody(exchange)
        if !body.isEmpty {
            let command = try DeleteTableBody(
                jsonBody: body, .atLeast(["confirm", "consistency"]),
                required: #""confirm" that is a string; an example is {"confirm":"\#(name)"}"#)
            if let confirm = command.confirm { given.append(Array(confirm.utf8)) }
        }
        for other in given where other != Array(name.description.utf8) {
            throw .badParameter("confirm", given: other, allowed: "the table's name \(name)")
        }
        return !given.isEmpty
    }

    private func deleteIfEmpty(_ exchange: Exchange, _ table: LiveTable) {
        let name = table.state.name
        node.member.deleteTableIfEmpty(table.state, trace: exchange.context.requestTrace) { [self] answer in
            guard exchange.isOpen else { return }
            switch answer {
            case .notEmpty: exchange.fail(.tableNotEmpty(name))
            case .mayHaveItems: exchange.fail(.tableMayHaveItems(name))
            case .answered(let answer): finishChange(exchange, name, answer, status: .ok, "table deleted")
            }
        }
    }
}
