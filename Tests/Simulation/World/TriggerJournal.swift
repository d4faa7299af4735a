internal import Attributes
internal import Cluster
internal import Triggers

/// Notes what the runners of one trigger do, and judges it: each change arrives or is saved, first deliveries keep
/// their order, two runners do not work at once, and a dead runner is not shown as running.
final class TriggerJournal {
    /// The table with the stream.
    let table: TableName
    /// How often each change was handed to a handler.
    private(set) var deliveries: [Version: Int] = [:]
    /// The changes that are handled or saved.
    private(set) var done: Set<Version> = []
    /// The latest state that a node has confirmed.
    private(set) var latest: (state: TriggerState, version: Version)?
    private let world: World
    private let checker: InvariantChecker
    private var changes: [[UInt8]: Version] = [:]
    /// The order in which the changes were first delivered, or given up.
    private var arrivals: [Version: Int] = [:]
    private var invocations: [(runner: SimulatedRunner, shard: Int)] = []
    /// The lanes that have begun an invocation since another runner has taken over, as `RUNNER/SHARD`.
    private var lateLanes: Set<String> = []
    /// When a runner has last sent a write, or the watcher has first seen a version.
    private var signOfLife: UInt64 = 0
    private var watchedVersion: String = ""

    init(_ world: World, _ checker: InvariantChecker, table: TableName) {
        self.world = world
        self.checker = checker
        self.table = table
    }

    func record(of change: Version, _ number: SequenceNumber) -> LambdaRecord {
        let seconds: UInt64 = change.clock.milliseconds / 1_000
        let text: String = """
            {"eventID":"\(change.clock.rawValue)/\(change.writeID)",\
            "dynamodb":{"SequenceNumber":"\(number.text)","ApproximateCreationDateTime":\(seconds)}}
            """
        guard let record = LambdaRecord(json: Array(text.utf8)) else { preconditionFailure("\(text) is no record") }
        changes[record.json] = change
        return record
    }

    func noteSignOfLife() { signOfLife = world.now }

    func stored(_ state: TriggerState, as version: Version) {
        guard latest.map({ $0.version < version }) ?? true else { return }
        latest = (state, version)
        lateLanes = lateLanes.filter { !$0.hasPrefix(state.runner + "/") }
    }

    /// A lane may begin one invocation too late, if it is frozen right after it has verified the lease.
    func begin(_ batch: ArraySlice<LambdaRecord>, ofShard shard: Int, by runner: SimulatedRunner) {
        arrive(batch)
        for change in versions(of: batch) { deliveries[change, default: 0] += 1 }
        if latest?.state.runner != runner.name, !lateLanes.insert("\(runner.name)/\(shard)").inserted {
            checker.fail("\(runner.name) goes on with old invocations after it was replaced")
        }
        let others = invocations.filter { $0.runner !== runner && !$0.runner.wasFrozen }
        if let other = others.first, !runner.wasFrozen {
            checker.fail("handlers of \(runner.name) and \(other.runner.name) run at once")
        }
        invocations.append((runner, shard))
    }

    func endInvocation(ofShard shard: Int, by runner: SimulatedRunner) {
        invocations.removeAll { $0.runner === runner && $0.shard == shard }
    }

    func arrive(_ records: ArraySlice<LambdaRecord>) {
        for change in versions(of: records) where arrivals[change] == nil { arrivals[change] = arrivals.count }
    }

    func finish(_ records: ArraySlice<LambdaRecord>) { done.formUnion(versions(of: records)) }

    func watched(_ stored: StoredTrigger, as watch: RunnerWatch) {
        if exchange(&watchedVersion, with: stored.version) != stored.version { noteSignOfLife() }
        let silentSeconds = Int((world.now - signOfLife) / 1_000_000)
        if silentSeconds > 2 * stored.state.takeoverSeconds + 1, !watch.isStopped {
            checker.fail("a runner is shown as running \(silentSeconds) s after its last sign of life")
        }
    }

    /// `logs` has the changes of each shard in their order.
    func judge(_ logs: [[Version]]) {
        for log in logs {
            let missing: Int = log.count { !done.contains($0) }
            if missing > 0 { checker.fail("a trigger has skipped \(missing) of the \(log.count) changes of a shard") }
            let order: [Int] = log.compactMap { arrivals[$0] }
            if order != order.sorted() { checker.fail("the first deliveries of a shard are out of order") }
        }
    }

    private func versions(of records: ArraySlice<LambdaRecord>) -> [Version] { records.compactMap { changes[$0.json] } }
}
