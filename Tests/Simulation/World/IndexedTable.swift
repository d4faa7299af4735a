internal import Cluster

/// The table of the simulation whose items are JSON, have an index and may expire.
enum IndexedTable {
    static let name = ["x"].compactMap { try? TableName(validating: Array($0.utf8)) }[0]

    static func index(_ name: String = "i", on field: String = "/city") -> IndexDefinition {
        guard let index = IndexDefinition(name: name, fields: [field]) else { preconditionFailure("no pointer") }
        return index
    }

    /// The partition key that the keys 4 to 7 share.
    static let group = ItemKey(partitionKey: [0, 0xFF], sortKey: [])

    static func key(_ number: Int) -> ItemKey {
        ItemKey(stored: ((4..<8).contains(number) ? group.bytes : []) + Array("k\(number)".utf8))
    }

    static func value(_ mark: String, city: Int) -> String { #"{"city":\#(city),"mark":"\#(mark)"}"# }
}

extension Catalog {
    /// The tables whose items stay until a client changes them.
    var plainTables: [TableState] {
        let others = [IndexedTable.name, StreamClient.tableName, TriggerLink.tableName] + TransactionClient.tableNames
        return liveTables.filter { !$0.name.isReserved && !others.contains($0.name) }
    }
}
