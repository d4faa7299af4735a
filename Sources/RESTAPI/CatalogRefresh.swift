/// Keeps a node from refusing a strong request by its own catalog alone, which may be outdated. [Otherwise: a table is
/// created while the node is cut off, and the node answers a strong read of an acknowledged item with 404.]
///
/// Eventual requests get the node's own answer, so that they need no other member.
package struct CatalogRefresh {
    private let names: [TableName]

    /// Returns nil if `failure` is final.
    package init?(after failure: Failure, _ exchange: Exchange, _ route: Route) {
        guard failure.code == .tableNotFound || failure.code == .changesGone, Self.isStrong(exchange, route),
            case .named(let segment) = route.description(exchange.head.method).tables,
            let name = try? TableName(ofRequest: exchange.decode(segment, "table name", .invalidTableName))
        else { return nil }
        names = failure.code == .changesGone ? [name, Catalog.lossMarkName] : [name]
    }

    private static func isStrong(_ exchange: Exchange, _ route: Route) -> Bool {
        let method = exchange.head.method
        let isRead = method == .get || method == .head
        switch route {
        case .increment, .touch, .changes, .query: return true
        // The body of a batch, which is not parsed yet, may ask for strong operations.
        case .batch: return true
        case .table where !isRead, .index where !isRead, .item where method == .patch: return true
        case .item where !isRead && (try? WriteConditions(exchange.head).isEmpty) == false: return true
        default: return (try? exchange.consistency()) == .strong
        }
    }

    /// Stores at this node what a majority of the members know. `completion` learns whether the table exists.
    package func start(_ items: ItemService, trace: RequestTrace, completion: @escaping ItemService.Completion<Bool>) {
        items.readTable(names[0], trace: trace) { table in
            let exists = table.map { $0 != nil }
            guard case .success(true) = exists, names.count > 1 else { return completion(exists) }
            items.readTable(names[1], trace: trace) { completion($0.map { _ in true }) }
        }
    }
}
