internal import Triggers

extension TriggerScript {
    /// One runner outlives a leap of all clocks, and the next dies during one. After the death of a third, the clocks
    /// are set back by a few seconds, again and again.
    func watchBesideWrongClocks() {
        let clocks = ClockScript(base)
        let watcher = TriggerWatcher(run.world, run.nodes, journal)
        let first: SimulatedRunner = lead()
        clocks.moveClocks(by: 2 * ClockScript.day)
        run.run(milliseconds: 1_000)
        clocks.moveClocks(by: -2 * ClockScript.day)
        run.run(milliseconds: 1_000)
        expect(firstLook()?.isStopped == false, otherwise: "a runner that reports is shown as stopped")
        first.kill()
        run.run(milliseconds: 7_000)
        expect(firstLook().map { $0.isStopped && $0.lagSeconds >= 6 } == true, otherwise: "a dead runner has no lag")

        let second: SimulatedRunner = lead()
        clocks.moveClocks(by: 2 * ClockScript.day)
        run.run(milliseconds: 1_000)
        second.kill()
        clocks.moveClocks(by: -2 * ClockScript.day)
        run.run(milliseconds: 7_000)
        expect(firstLook()?.isStopped == true, otherwise: "a runner that has died in a leap is shown as running")

        lead().kill()
        for _ in 0..<4 {
            run.run(milliseconds: 2_000)
            clocks.moveClocks(by: -3_000)
        }
        expect(watcher.watch?.isStopped == true, otherwise: "slow clocks keep a dead runner running")
        watcher.stop()
    }

    /// Returns what `list-triggers` would show, which has no earlier reads.
    private func firstLook() -> RunnerWatch? {
        let watcher = TriggerWatcher(run.world, run.nodes, journal)
        run.wait(until: "the state of the trigger is read") { watcher.watch != nil }
        watcher.stop()
        return watcher.watch
    }
}
