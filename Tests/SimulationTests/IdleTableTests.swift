import TestRounds
import Testing

@testable import Cluster
@testable import Simulation

/// Counts the background work of three simulated members whose tables have a stream, an index and a TTL attribute.
@Suite struct IdleTableTests {
    private struct Work: Equatable {
        /// The calls between members that name a table. Each turn of a mover sends some.
        var calls: Int = 0
        var diskReads: Int = 0
    }

    /// Longer than the interval of any periodic work on tables.
    private static let spanMilliseconds: UInt64 = 21_000
    private static let usedTables: Int = 3

    private static func table(_ number: Int, version: Version) throws -> TableState {
        func key(_ name: String) -> KeySchema { KeySchema([KeyAttribute(ArraySlice(name.utf8), .string)]) }
        let options: [TableOption] = [
            .keySchema(key("id")), .stream(.both),
            .index(IndexDefinition(AttributeIndex("by-city", .global, key: key("city")))),
            .index(IndexDefinition(AttributeIndex(expiringBy: ArraySlice("t".utf8)))),
        ]
        let name: TableName = try TableName(validating: Array("idle-\(number)".utf8))
        var table: TableState = TableState(name: name, generation: 1, isDeleted: false, createdAtMilliseconds: 0)
        table.options = TableOptions(options, version: version)
        return table
    }

    /// Stores the tables at each member directly, because votes on so many would take long.
    private func add(_ tables: [TableState], _ script: IndexScript) {
        for start in stride(from: 0, to: tables.count, by: 100) {
            let replies: [IndexScript.Reply<PeerAnswer>] = tables[start...].prefix(100).flatMap { table in
                script.run.nodes.map { node in
                    script.begin(node) { coordinator, _, done in
                        coordinator.services.tables.adopt(table, completion: done)
                    }
                }
            }
            #expect(replies.allSatisfy { script.wait(for: $0) == .stored })
        }
    }

    /// Leaves a record in the table's stream, and an item that expires in a day.
    private func use(_ table: TableState, _ script: IndexScript) {
        let due: UInt64 = (script.a.member?.clusterMilliseconds ?? 0) / 1_000 + 86_400
        let value: [UInt8] = Array(#"{"city":{"S":"Rome"},"t":{"N":"\#(due)"}}"#.utf8)
        let answer: Coordinator.WriteAnswer? = script.ask(script.a) { coordinator, _, done in
            coordinator.put(value, IndexedTable.key(4), in: table, .strong, trace: .none, completion: done)
        }
        #expect(answer?.isDone == true)
    }

    private func work(during milliseconds: UInt64, _ run: ScriptedRun) -> Work {
        func diskReads() -> Int { run.nodes.reduce(0) { $0 + ($1.store?.diskReads ?? 0) } }
        var work: Work = Work(diskReads: -diskReads())
        run.network.holds = { message in
            work.calls += message.calls.count { $0.table != nil }
            return false
        }
        run.run(milliseconds: milliseconds)
        run.network.holds = nil
        work.diskReads += diskReads()
        return work
    }

    @Test(
        "Idle tables cause no calls and no reads, however many there are",
        arguments: Rounds.choose(few: [20], all: [10, 200]))
    func idleTables(count: Int) throws {
        let version: Version = Version(clock: HybridTimestamp(milliseconds: 1), writeID: 2)
        let tables: [TableState] = try (0..<count).map { try Self.table($0, version: version) }
        let failure: String? = Run.failure { script in
            add(tables, script)
            for table in tables.prefix(Self.usedTables) { use(table, script) }
            // A new table gets its backfills, and one look for items that are due.
            script.run.run(milliseconds: Self.spanMilliseconds + 50 * UInt64(count))
            #expect(work(during: Self.spanMilliseconds, script.run) == Work())
            #expect(script.run.nodes.allSatisfy { $0.disk.outboxes.shards.isEmpty })
        }
        #expect(failure == nil)
    }
}
