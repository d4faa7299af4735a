internal import Cluster
internal import Triggers

/// The scripts for the runners of a trigger. They change one item, so one lane gets all records. The journal judges
/// each invocation, and in the end that all changes have arrived in order.
final class TriggerScript {
    let base: IndexScript
    let journal: TriggerJournal
    private var runners: [SimulatedRunner] = []
    private var lastNumber: Int = 0

    var run: ScriptedRun { base.run }

    init(_ base: IndexScript) {
        self.base = base
        journal = TriggerJournal(base.run.world, base.run.checker, table: IndexedTable.name)
    }

    static func steps(of situation: Situation) -> ((TriggerScript) -> () -> Void)? {
        switch situation {
        case .triggerTakenOver: takeOver
        case .triggerAnswersLost: loseAnswers
        case .triggerPaused: pauseRunner
        case .triggerCrashes: crashRunners
        case .triggerRolledBack: rollBack
        case .triggerRolledBackAtStop: rollBackAtStop
        case .triggerRolledBackInWindow: rollBackInWindow
        case .triggerBesideWrongClocks: watchBesideWrongClocks
        default: nil
        }
    }

    func play(_ situation: Situation) {
        base.create(.stream(.both))
        Self.steps(of: situation)?(self)()
        for runner in runners { runner.kill() }
        let last: SimulatedRunner = startRunner()
        waitUntilDone()
        journal.judge(logs)
        last.kill()
    }

    func expect(_ condition: Bool, otherwise complaint: @autoclosure () -> String) {
        base.expect(condition, otherwise: complaint())
    }

    func startRunner(takeoverSeconds: Int = 2, batchRecords: Int = 100, retries: Int? = nil) -> SimulatedRunner {
        var settings = SimulatedRunner.Settings(takeoverSeconds: takeoverSeconds)
        settings.policy.batchRecords = batchRecords
        settings.policy.maximumRetries = retries
        let runner = SimulatedRunner("runner-\(runners.count + 1)", settings, run.world, run.nodes, journal)
        runners.append(runner)
        return runner
    }

    /// Starts a runner, and waits until it works.
    func lead(takeoverSeconds: Int = 2, batchRecords: Int = 100, retries: Int? = nil) -> SimulatedRunner {
        let runner = startRunner(takeoverSeconds: takeoverSeconds, batchRecords: batchRecords, retries: retries)
        run.wait(until: "a runner leads") { runner.terms > 0 }
        return runner
    }

    /// Returns when the changes are in the stream.
    func put(_ count: Int) {
        let stream = StreamScript(base)
        for _ in 0..<count {
            lastNumber += 1
            stream.put(lastNumber)
        }
        stream.waitUntilMoved()
    }

    func waitUntilDone() {
        let all: [Version] = logs.flatMap { $0 }
        run.wait(until: "each change has arrived or is saved") { journal.done.isSuperset(of: all) }
    }

    /// The changes that the stream has now.
    private var logs: [[Version]] {
        let consumer = StreamConsumer(run.checker)
        for shard in 0..<StreamLimits.shards {
            while base.ask(run.nodes[0], { consumer.poll(shard, of: $1, $0, completion: $2) }) == true {}
        }
        return consumer.logs
    }

    /// The second runner has the shorter takeover time. The first is cut off in a long invocation, and stopped later.
    private func takeOver() {
        let first: SimulatedRunner = lead(takeoverSeconds: 6)
        let second: SimulatedRunner = startRunner()
        run.run(milliseconds: 8_000)
        expect(second.terms == 0, otherwise: "a runner has taken over from one that reports in time")
        first.settings.handler = { _ in .init(milliseconds: 20_000) }
        put(1)
        first.link.isCutOff = true
        waitUntilDone()
        first.link.isCutOff = false
        first.settings.handler = { _ in .init() }
        run.wait(until: "the first runner waits") { first.events.contains(.takenOver) }
        run.run(milliseconds: 1_000)
        second.supervisor.requestStop()
        run.run(milliseconds: 1_000)
        expect(second.hasEnded && first.terms == 2, otherwise: "a runner that stops in order does not hand over")
    }

    /// A write of the state loses its answer. The answer to a later one is slow, and the last that the runner gets.
    private func loseAnswers() {
        let first: SimulatedRunner = lead(takeoverSeconds: 4)
        first.link.lostAnswers = 1
        put(2)
        run.run(milliseconds: 2_000)
        expect(first.terms == 1 && first.events.isEmpty, otherwise: "a runner has taken its own write for another's")
        _ = startRunner()
        first.settings.handler = { _ in .init(milliseconds: 20_000) }
        put(1)
        first.link.lastAnswerMicroseconds = 1_900_000
        waitUntilDone()
    }

    /// A machine is paused with its clocks while its runner has a backlog. It wakes cut off and replaced.
    private func pauseRunner() {
        put(20)
        let first: SimulatedRunner = startRunner(batchRecords: 1)
        first.settings.handler = { _ in .init(milliseconds: 40) }
        run.wait(until: "an invocation begins") { !journal.deliveries.isEmpty }
        first.freeze(withClocks: true)
        _ = startRunner()
        waitUntilDone()
        first.link.isCutOff = true
        first.thaw()
        run.run(milliseconds: 3_000)
        expect(journal.deliveries.values.count { $0 > 1 } == 1, otherwise: "a woken runner has begun old invocations")
    }

    /// Runners die in an invocation, after a batch has failed in part, and while a batch cannot be saved.
    private func crashRunners() {
        let invocations: [SimulatedRunner.Invocation] = [
            .init(milliseconds: 20_000), .init(failsAt: 1), .init(failsAt: 0),
        ]
        for invocation in invocations {
            put(4)
            let runner: SimulatedRunner = startRunner(retries: 0)
            runner.settings.handler = { _ in invocation }
            runner.link.refusesSaves = true
            run.wait(until: "a runner leads") { runner.terms > 0 }
            run.run(milliseconds: 1_500)
            runner.kill()
        }
    }
}

extension Scenario {
    mutating func configureTriggerScript(_ situation: Situation) {
        antiEntropyIntervalMilliseconds = 1_000
        leapHoldMilliseconds = ClockScript.holdMilliseconds
        guard [.triggerRolledBack, .triggerRolledBackAtStop, .triggerRolledBackInWindow].contains(situation) else {
            return
        }
        members = 1
        replicas = 1
        readQuorum = 1
        writeQuorum = 1
    }
}
