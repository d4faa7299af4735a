internal import Triggers

/// Carries out the steps of one `TriggerLane` of a simulated runner.
final class SimulatedLane {
    private let shard: Int
    private let runner: SimulatedRunner
    private var lane: TriggerLane
    private var unread: UInt64

    init(_ shard: Int, from position: UInt64, of runner: SimulatedRunner) {
        self.shard = shard
        self.runner = runner
        lane = TriggerLane(from: position, policy: runner.settings.policy, windowSeconds: runner.settings.windowSeconds)
        unread = position
    }

    private var link: TriggerLink { runner.link }

    func step() {
        let next: TriggerLane.Step = lane.next(at: link.time, runner.supervisor.permit)
        runner.supervisor.take(lane.report, ofShard: shard)
        switch next {
        case .read: link.readLog(shard, from: unread, completion: take)
        case .prepareHandler:
            lane.didPrepareHandler()
            step()
        case .verify:
            link.readState { [self] in
                if let state = $0?.stored.state {
                    lane.didVerify(state, at: link.time)
                } else {
                    lane.didFail(at: link.time)
                }
                step()
            }
        case .deliver(let batch):
            runner.journal.begin(batch, ofShard: shard, by: runner)
            let invocation: SimulatedRunner.Invocation = runner.settings.handler(batch.count)
            wait(for: invocation, of: batch, leftMilliseconds: invocation.milliseconds)
        case .save(let records, _): save(records)
        case .wait(let milliseconds):
            link.process.after(Int(min(milliseconds, SimulatedRunner.checkMilliseconds)) * 1_000, isTimer: true, step)
        case .end: runner.supervisor.endLane(shard)
        }
    }

    private func take(_ page: TriggerLink.LogPage?) {
        switch page {
        case nil: lane.didFail(at: link.time)
        case .gone:
            runner.supervisor.stop(because: SimulatedRunner.Failure.gone)
            return runner.supervisor.endLane(shard)
        case .records(let records, let next, let isLast):
            lane.take(records, at: link.time) { _ in true }
            lane.didRead(upTo: next, isClosed: isLast, at: link.time)
            unread = next
        }
        step()
    }

    private func save(_ records: ArraySlice<LambdaRecord>) {
        runner.journal.arrive(records)
        link.save(records) { [self] isSaved in
            if isSaved == nil {
                lane.didFail(at: link.time)
            } else {
                runner.journal.finish(records)
                lane.didSave(at: link.time)
            }
            step()
        }
    }

    private func wait(
        for invocation: SimulatedRunner.Invocation, of batch: ArraySlice<LambdaRecord>, leftMilliseconds: Int
    ) {
        let isAllowed: Bool = runner.supervisor.permit.allowsHandlers(atMilliseconds: link.time.steadyMilliseconds)
        if isAllowed, leftMilliseconds > 0 {
            let slice: Int = min(leftMilliseconds, Int(SimulatedRunner.checkMilliseconds))
            return link.process.after(slice * 1_000, isTimer: true) { [self] in
                wait(for: invocation, of: batch, leftMilliseconds: leftMilliseconds - slice)
            }
        }
        runner.journal.endInvocation(ofShard: shard, by: runner)
        if leftMilliseconds > 0 { lane.didAbandonDelivery() } else { end(invocation, of: batch) }
        step()
    }

    private func end(_ invocation: SimulatedRunner.Invocation, of batch: ArraySlice<LambdaRecord>) {
        let done: Int = invocation.failsAt ?? batch.count
        runner.journal.finish(batch.prefix(done))
        if done == batch.count || invocation.isIgnored {
            lane.didDeliver(ignored: batch.count - done, at: link.time)
        } else {
            lane.didFailToDeliver("the handler has failed", done: done, at: link.time)
        }
    }
}
