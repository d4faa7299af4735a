internal import Base
internal import HTTP
internal import HTTPServer
internal import Reactor

/// Writes an answer with an entry for each table, a few in each loop iteration, so that other requests do not wait for
/// thousands of tables.
final class TableListing {
    private static let tablesPerIteration: Int = 256

    private let exchange: Exchange
    private let loop: EventLoop
    private let closing: StaticString
    private let write: (inout JSONWriter, LiveTable) -> Void
    private var tables: ArraySlice<LiveTable>
    private var json: JSONWriter = JSONWriter()

    init(
        _ exchange: Exchange, _ node: NodeServices, between opening: StaticString, and closing: StaticString,
        write: @escaping (inout JSONWriter, LiveTable) -> Void
    ) {
        self.exchange = exchange
        self.closing = closing
        self.write = write
        (loop, tables) = (node.loop, node.tables.all[...])
        json.bytes.append(opening)
    }

    func proceed() {
        guard exchange.isOpen else { return }
        for table in tables.prefix(Self.tablesPerIteration) { write(&json, table) }
        tables = tables.dropFirst(Self.tablesPerIteration)
        guard tables.isEmpty else { return loop.enqueue(proceed) }
        json.bytes.append(closing)
        exchange.answer(.ok, json.bytes)
    }
}
