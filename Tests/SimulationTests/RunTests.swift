import TestRounds
import Testing

@testable import Simulation

@Suite struct RunTests {
    /// The configuration of a simulated run with every kind of fault, small enough for a debug build.
    private func smallScenario(_ change: (inout Scenario) -> Void = { _ in }) -> Scenario {
        var scenario = Scenario()
        scenario.workMilliseconds = 3_000
        scenario.clients = 3
        change(&scenario)
        return scenario
    }

    @Test("Runs of a few seeds violate no guarantee", arguments: 1...4 as ClosedRange<UInt64>)
    func noViolation(seed: UInt64) {
        let outcome = Run(seed: seed, scenario: smallScenario()).execute()
        #expect(outcome.failure == nil)
        #expect(outcome.strongOperations > 20)
    }

    @Test("Seed 417: a read after a table's rows were deleted, but before its catalog changed, does not find 'no item'")
    func readDuringTableDeletion() {
        #expect(Run(seed: 417).execute().failure == nil)
    }

    @Test("Eventual writes keep their order while a minority of the wall clocks is wrong")
    func wrongClocks() {
        let seeds = (1...200 as ClosedRange<UInt64>).filter { Scenario(seed: $0).faults.wrongClocks != nil }
        for seed in seeds.prefix(5) {
            var scenario = Scenario(seed: seed)
            scenario.workMilliseconds = 2_000
            let failure = Run(seed: seed, scenario: scenario).execute().failure
            #expect(failure == nil, "seed \(seed)")
        }
    }

    @Test("The same seed gives the same run, with and without a transcript")
    func repeats() {
        let scenario = smallScenario { $0.workMilliseconds = Rounds.choose(few: 700, all: 3_000) }
        let first = Run(seed: 7, scenario: scenario).execute()
        let second = Run(seed: 7, scenario: scenario, keepsTranscript: true).execute()
        #expect(first.transcriptHash == second.transcriptHash)
        #expect(first.events == second.events)
        #expect(second.transcript.count > 100)
        #expect(Run(seed: 8, scenario: scenario).execute().transcriptHash != first.transcriptHash)
    }

    @Test("Without faults no request on an existing table fails")
    func noFaults() {
        let scenario = smallScenario {
            $0.faults.intervalMilliseconds = nil
            $0.memoryMissPercent = 0
            $0.workMilliseconds = Rounds.choose(few: 1_000, all: 3_000)
        }
        let outcome = Run(seed: 3, scenario: scenario, keepsTranscript: true).execute()
        #expect(outcome.failure == nil)
        #expect(outcome.faults.total == 0)
        #expect(outcome.transcript.contains { $0.contains("receives the answer") })
        #expect(!outcome.transcript.contains { $0.contains("receives the answer") && $0.contains("unavailable") })
    }

    @Test("An overloaded cluster without faults misses no replica and knows every outcome", arguments: [
        UInt64(1), 2, 3,
    ])
    func overload(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let outcome = Run(seed: seed, scenario: .overload(&random)).execute()
        #expect(outcome.failure == nil)
        #expect(outcome.operations > 200)
    }

    @Test("Narrow situations for which the protocol has rules violate no guarantee", arguments: Situation.allCases)
    func situations(situation: Situation) {
        #expect(Run(seed: 1, situation: situation).execute().failure == nil)
    }

    @Test("A change of N, R and W among nodes with zones is paused, resumed and completed")
    func replicationChanges() {
        var random = SeededRandom(seed: 1)
        let scenario = smallScenario {
            $0.changeReplication(&random)
            ($0.members, $0.clients, $0.zones, $0.workMilliseconds) = (3, 1, 2, 20_000)
            $0.faults.intervalMilliseconds = nil
        }
        let outcome = Run(seed: 1, scenario: scenario, keepsTranscript: true).execute()
        #expect(outcome.failure == nil)
        for event in ["to pause the copying", "to resume the copying", "works with epoch 3"] {
            #expect(outcome.transcript.contains { $0.contains(event) }, "\(event)")
        }
    }

    @Test("Clusters of other sizes and with other quorums violate no guarantee", arguments: [
        (3, 3, 2, 2), (3, 3, 1, 3), (3, 3, 3, 2), (5, 5, 3, 3), (5, 3, 1, 3), (5, 1, 1, 1), (2, 2, 1, 2),
    ])
    func quorums(members: Int, replicas: Int, read: Int, write: Int) {
        let scenario = smallScenario {
            $0.members = members
            $0.replicas = replicas
            $0.readQuorum = read
            $0.writeQuorum = write
        }
        #expect(Run(seed: 11, scenario: scenario).execute().failure == nil)
    }
}
