/// A number that each member announces to all others, such as its operation timeout. The heartbeat format of older
/// releases has no field for it. So the number is written to the table catalog, which all members replicate and store
/// on disk: a dummy table with a reserved name, marked as deleted, holds the number in its creation time field.
package final class PublishedNumber {
    static let maximum = WireLimits.wallMilliseconds

    private let name: String
    private let tables: DurableCatalog
    /// A cache of the reserved table name under which each member publishes a number, such as its operation timeout.
    /// The number is stored as a pseudo-table in the list of tables, because that list is replicated to all members.
    private var tableNames: [NodeID: TableName] = [:]

    package init(_ name: String, tables: DurableCatalog) {
        self.name = name
        self.tables = tables
    }

    private func tableName(of nodeID: NodeID) -> TableName {
        if let known = tableNames[nodeID] { return known }
        let tableName = TableName(reserved: "\(name).\(xxh3(Array(nodeID.utf8)).hex)")
        tableNames[nodeID] = tableName
        return tableName
    }

    /// The value that the given member has published to all members for this setting, such as its operation timeout;
    /// nil if this node has not received the value.
    package subscript(_ nodeID: NodeID) -> UInt64? {
        tables.catalog.state(of: tableName(of: nodeID))?.createdAtMilliseconds
    }

    /// Shares a numeric value, such as this node's operation timeout, with all members by storing it in the replicated
    /// table catalog, where it replaces the previous value. Does nothing if the value is unchanged. Call this
    /// periodically: storing may fail, and after the loss of this node's disk other members may still hold an older
    /// value.
    package func publish(_ number: UInt64, of nodeID: NodeID) {
        let name = tableName(of: nodeID)
        let known = tables.catalog.state(of: name)
        guard known?.createdAtMilliseconds != number else { return }
        let generation = (known?.generation ?? 0) + 1
        let next = TableState(name: name, generation: generation, isDeleted: true, createdAtMilliseconds: number)
        tables.adopt(next) { _ in }
    }
}
