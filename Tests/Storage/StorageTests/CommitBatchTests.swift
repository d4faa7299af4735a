import Base
import Model
import Testing

@testable import Storage

/// Tests how the store groups queued writes into RocksDB batches. All writes are queued before committing starts, so
/// the grouping does not depend on timing.
@Suite struct CommitBatchTests {
    private let users: TableState

    init() throws {
        users = try table("users")
    }

    /// Commits the given write operations to a temporary database in batches, as the store's writer thread does, and
    /// passes the results of all batches to `body`.
    private func commit(
        _ commands: [CommitCommand], background: [(ClusterRow, [UInt8])] = [], waitsForDisk: Bool = false,
        _ body: ([CommitOutcome], Database) throws -> Void
    ) throws {
        let store = try IdleCommitter(commands: commands, background: background)
        defer { store.close() }
        let committer = store.committer
        if waitsForDisk {
            committer.batch.versions = VersionTable(sets: 1)
            committer.batch.lookupTimes = lookupTimes(slow: LookupTimes.lookupsPerVerdict)
        }
        committer.run()
        try body(store.outcomes.takeAll().filter { !$0.results.isEmpty }, store.database)
    }

    @Test("Items, hints, settlements, purges, promises and barriers share a batch; a table has its own")
    func together() throws {
        let write = put(users.id, "a", 5)
        let place = KeyPlace(key: write.key, partitions: 16)
        let purge = Purge(
            partition: place.partition, mark: HybridTimestamp(rawValue: 6),
            rows: [Purge.Row(table: users.id, key: write.key, version: version(5))])
        let commands: [CommitCommand] = [
            .exclusive(.table(users)), .shared(.item(write)), .shared(.hint(hint(1, write))),
            .shared(.hint(hint(2, write))), .shared(.settlements([settlement(hint(1, write))])),
            .shared(.purge(purge)), .shared(.barrier),
            .shared(.promise(HybridTimestamp(rawValue: 9), partition: place.partition)),
            .shared(.item(put(users.id, "b", 20))),
        ]
        try commit(commands) { outcomes, _ in
            #expect(outcomes.flatMap(\.results) == [WriteResult](repeating: .committed, count: 9))
            #expect(outcomes.compactMap(\.report).map(\.operations) == [1, 8])
            #expect(outcomes[1].report?.applied == 7)
            #expect(outcomes[1].changes.hintTotals[1]?.delivered == 1)
            #expect(outcomes[1].changes.hintTotals[2]?.pending == 1)
            #expect(outcomes[1].changes.purgeMarks[place.partition]?.promised == HybridTimestamp(rawValue: 9))
        }
    }

    @Test("Rows that were read ahead yield to the writes of their batch, and are forgotten after it")
    func readAhead() throws {
        let keys = (10..<22).map { "k\($0)" }
        func puts(_ clock: UInt64) -> [CommitCommand] { keys.map { .shared(.item(put(users.id, $0, clock))) } }
        func results(_ result: WriteResult) -> [WriteResult] { keys.map { _ in result } }
        let border: [CommitCommand] = [.exclusive(.table(users))]
        let commands = [border, puts(5), border, puts(4), puts(4), puts(7), puts(6), border, puts(6)].flatMap { $0 }
        try commit(commands, waitsForDisk: true) { outcomes, _ in
            let older = results(.superseded(by: version(5)))
            let overtaken = results(.superseded(by: version(7)))
            #expect(outcomes[1].results == results(.committed))
            #expect(outcomes[3].results == [older, older, results(.committed), overtaken].flatMap { $0 })
            #expect(outcomes[5].results == overtaken)
            // One by one, each write of a key that is not cached would look it up again.
            let report = try #require(outcomes[3].report)
            #expect(report.lookups <= keys.count)
        }
    }

    @Test("Writes and fences see the purges and promises that precede them in their batch")
    func afterPurge() throws {
        let key = itemKey("a")
        let partition = KeyPlace(key: key, partitions: 16).partition
        let purge = Purge(
            partition: partition, mark: HybridTimestamp(rawValue: 6),
            rows: [Purge.Row(table: users.id, key: key, version: version(5))])
        let stored: [CommitCommand] = [.exclusive(.table(users)), .shared(.item(delete(users.id, "a", 5)))]
        let batch: [CommitCommand.Shared] = [
            .purge(purge), .purge(purge), .promise(HybridTimestamp(rawValue: 9), partition: partition),
            .promise(HybridTimestamp(rawValue: 7), partition: partition), .item(put(users.id, "a", 8)),
            .fence(version(8), RowPlace(table: users.id, key: key)), .item(put(users.id, "a", 10)),
        ]
        try commit(stored + [.exclusive(.forget([users]))] + batch.map(CommitCommand.shared)) { outcomes, database in
            let last = try #require(outcomes.last)
            #expect(last.results.map { $0 == .committed } == [true, true, true, true, false, false, true])
            #expect(last.changes.purgeMarks[partition]?.promised == HybridTimestamp(rawValue: 9))
            #expect(last.changes.purgeMarks[partition]?.purged == HybridTimestamp(rawValue: 6))
            let leaves = SharedLeaves(try LoadedState(reading: database, directory: "", partitions: 16))
            #expect(leaves.total(of: users.id).live == 1)
            #expect(leaves.total(of: users.id).tombstones == 0)
        }
    }

    @Test("The newest value of each background row shares the first batch that writes something")
    func backgroundRows() throws {
        let peers: [ClusterRow] = [.member("node-2"), .member("node-3")]
        let rows = (1...100 as ClosedRange<UInt8>).flatMap { value in peers.map { ($0, [value]) } }
        try commit([.exclusive(.forget([users])), .exclusive(.table(users))], background: rows) { outcomes, _ in
            #expect(outcomes.map(\.changes.cluster) == [[:], [peers[0]: [100], peers[1]: [100]]])
            #expect(outcomes.compactMap(\.report).map(\.applied) == [0, 3])
        }
    }

    @Test("A promise above the highest clock raises the clock's row in the same batch")
    func clock() throws {
        try commit([.shared(.promise(HybridTimestamp(rawValue: 9), partition: 0))]) { _, database in
            let clock = try MetaReader(database: database, directory: "").highestClock()
            #expect(clock == HybridTimestamp(rawValue: 9))
        }
    }

    @Test("A batch ends at its limit of commands and at its limit of bytes, but holds at least one command")
    func limits() throws {
        let small = (0..<1500).map { CommitCommand.shared(.item(put(users.id, "k\($0)", 1))) }
        try commit([.exclusive(.table(users))] + small) { outcomes, _ in
            #expect(outcomes.map(\.results.count) == [1, 1024, 476])
        }
        let large = String(repeating: "x", count: 3 << 20)
        let larger = String(repeating: "x", count: StorageLimits.bytesPerBatch)
        let values = [large, large, large, larger, "{}"].enumerated().map { number, value in
            CommitCommand.shared(.item(put(users.id, "k\(number)", 1, value)))
        }
        try commit([.exclusive(.table(users))] + values) { outcomes, _ in
            #expect(outcomes.map(\.results.count) == [1, 2, 1, 1, 1])
        }
    }
}
