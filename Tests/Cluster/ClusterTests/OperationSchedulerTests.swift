import Testing

@testable import Replication

@Suite struct OperationSchedulerTests {
    private final class Waiting: Replication.Operation {
        var isFinished = false

        func start() {}
        func expire(afterMilliseconds timeout: UInt64) { isFinished = true }
        func membersChanged() {}
    }

    @Test("An operation that has finished behind a slow one is released, and with it its item")
    func releasedBehindSlowOne() throws {
        let group = try ReplicaGroup()
        let scheduler = group.nodes[0].scheduler
        func start() -> Waiting {
            let operation = Waiting()
            scheduler.start(operation)
            scheduler.limitReaderWait(of: operation)
            return operation
        }
        let slow = start()
        weak let quick = start()
        try #require(quick != nil)
        quick?.isFinished = true
        scheduler.tick()
        #expect(quick == nil)
        #expect(scheduler.operationsRunning == 1 && !slow.isFinished)
    }
}
