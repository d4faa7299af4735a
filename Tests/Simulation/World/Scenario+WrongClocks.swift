extension Scenario {
    /// Returns simulation settings in which most writes are eventually consistent, and a minority of the nodes have
    /// wall clocks that are wrong and jump. About one seed in ten gets these settings; the result is nil for the
    /// others.
    static func wrongClocks(seed: UInt64) -> Scenario? {
        var random = SeededRandom(seed: seed ^ 0xC10C_5EED)
        guard random.chance(10) else { return nil }
        var scenario = Scenario()
        scenario.members = random.pick([3, 5])
        scenario.clockErrorMilliseconds = random.pick([100, 5_000, 3_600_000, 31_536_000_000])
        scenario.keys = random.within(1...3)
        scenario.tables = 1
        scenario.strongPercent = 10
        scenario.workload = Workload(putPercent: 80, deletePercent: 5, thinkMicroseconds: 500...20_000)
        scenario.workMilliseconds = random.within(4_000...10_000)
        scenario.networkConditions.delayMicroseconds = 50...random.pick([500, 5_000])
        scenario.faults.wrongClocks = (scenario.members - 1) / 2
        scenario.faults.clockJumpMilliseconds = scenario.clockErrorMilliseconds
        scenario.faults.kinds = [
            .clockJump, .clockJump, .crash, .freeze, .cutOneWay, .cutBothWays, .isolation, .slowDisk,
        ]
        return scenario
    }
}
