import Base
import Model
import Testing

@testable import Storage

/// The committer of a new store, without a thread: a test calls its steps, and gives them the time.
final class IdleCommitter {
    let committer: Committer
    let database: Database
    let outcomes = CommitOutcomeMailbox(wake: {})
    private let scratch: Scratch

    /// `commands` wait in the queue, which is closed, so `run` returns once it has committed them.
    init(commands: [CommitCommand] = [], background: [(ClusterRow, [UInt8])] = []) throws {
        scratch = try Scratch()
        let engine = try Engine(directory: scratch.path + "/store", blockCacheBytes: 1 << 20, openFiles: 64)
        database = try #require(engine.commitThreadDatabase)
        let options = StoreFixture.smallOptions
        _ = try StoreIdentity.loadOrCreate(database, directory: "", nodeID: "n", partitions: options.partitions)
        let loaded = try LoadedState(reading: database, directory: "", partitions: options.partitions)
        let queue = Mailbox<CommitCommand>(capacity: .max)
        for command in commands { #expect(queue.post(command, weight: command.weightBytes)) }
        queue.close()
        let dependencies = Committer.Dependencies(
            engine: engine, commands: queue, outcomes: outcomes, leaves: SharedLeaves(loaded),
            gauges: SharedGauges(), uptime: CumulativeUptime(earlierMilliseconds: 0), options: options)
        for (row, bytes) in background { dependencies.backgroundRows.set(row, bytes) }
        committer = Committer(dependencies, loaded: loaded)
        #expect(committer.checkDisk() == .writable)
    }

    func close() { committer.engine.close() }
}
