internal import Cluster
internal import Triggers

// The scripts in which a single node returns to a copy of its directory. Its log then gives the numbers of the lost
// records to new ones, so a position from before skips changes without any error.
extension TriggerScript {
    /// The runner returns when the log has grown past its position, and before its next renewal is due. Later it
    /// returns while the log is still shorter.
    func rollBack() {
        let runner: SimulatedRunner = lead(takeoverSeconds: 600)
        loseDeliveredChanges(of: runner, thenPutting: 8)
        waitUntilDone()
        loseDeliveredChanges(of: runner, thenPutting: 1)
        waitUntilDone()
        expect(runner.events == [.rolledBack, .rolledBack], otherwise: "a runner reports \(runner.events)")
        expect(!runner.hasEnded, otherwise: "a rollback has ended a runner")
        runner.supervisor.requestStop()
        run.wait(until: "the runner ends") { runner.hasEnded }
    }

    /// The runner's first request after the rollback is its last write.
    func rollBackAtStop() {
        let runner: SimulatedRunner = lead(takeoverSeconds: 600)
        loseDeliveredChanges(of: runner, thenPutting: 8)
        runner.supervisor.requestStop()
        run.wait(until: "the runner ends") { runner.hasEnded }
        expect(runner.events == [.rolledBack], otherwise: "a runner reports \(runner.events)")
    }

    /// The lost records only wait in a batch window, so they move no position.
    func rollBackInWindow() {
        let runner: SimulatedRunner = startRunner(takeoverSeconds: 600)
        runner.settings.windowSeconds = 15
        put(1)
        run.run(milliseconds: 3_000)
        run.nodes[0].copyDisk()
        put(4)
        run.run(milliseconds: 1_500)
        returnToCopy(beside: runner, thenPutting: 8)
        waitUntilDone()
        runner.supervisor.requestStop()
        run.wait(until: "the runner ends") { runner.hasEnded }
    }

    private func loseDeliveredChanges(of runner: SimulatedRunner, thenPutting count: Int) {
        put(2)
        waitUntilDone()
        run.run(milliseconds: 1_000)
        run.nodes[0].copyDisk()
        put(4)
        waitUntilDone()
        run.run(milliseconds: 1_500)
        returnToCopy(beside: runner, thenPutting: count)
    }

    private func returnToCopy(beside runner: SimulatedRunner, thenPutting count: Int) {
        let node: SimulatedNode = run.nodes[0]
        runner.link.isCutOff = true
        node.kill()
        node.rollBackDisk()
        node.start()
        run.waitForConditionalWrites()
        put(count)
        run.run(milliseconds: 1_000)
        runner.link.isCutOff = false
    }
}
