internal import Attributes
internal import Base
internal import Control
internal import Triggers

/// Waits until no other runner works, starts the lanes, and stores their position.
final class TriggerRunner {
    /// A changed position is stored so often. After a crash, the batches since then are repeated.
    private static let storeInterval: Duration = .milliseconds(200)

    private let trigger: Trigger
    private let session: Session
    private let table: TriggerTable
    private let lease: TriggerLease
    private let waiter: LoopWait
    private let timeoutMilliseconds: Int?
    private var outage: Outage
    private var stored: (state: TriggerState, at: ContinuousClock.Instant)?
    private var countedAt: ContinuousClock.Instant?

    init(_ trigger: Trigger, _ session: Session) {
        self.trigger = trigger
        self.session = session
        table = TriggerTable(trigger.name, session)
        lease = TriggerLease(table, takeoverSeconds: trigger.takeoverSeconds)
        waiter = LoopWait(session.loop)
        outage = Outage(trigger.name)
        timeoutMilliseconds = session.timeoutMilliseconds
    }

    func run(since: String?) throws {
        do {
            try TriggerStart(trigger: trigger, table: table, waiter: waiter).prepare(since: since)
            // [Otherwise: the wait for one frozen node uses up the lease.]
            session.timeoutMilliseconds = timeoutMilliseconds.map { min($0, max(trigger.takeoverSeconds * 250, 2_000)) }
            while !Interruption.hasCome {
                if let taken = try outage.attempt(take), let taken { try lead(Locked(taken)) }
                waiter.wait(atMost: Outage.pause) { Interruption.hasCome }
            }
        } catch {
            throw explained(error)
        }
    }

    private func take() throws -> TriggerProgress? {
        guard let state = try lease.take() else { return nil }
        return TriggerProgress(try StreamPlace(state.position, in: trigger.name.table, table.sources), state)
    }

    /// Returns after a signal, or when another runner has taken over.
    private func lead(_ progress: Locked<TriggerProgress>) throws {
        (stored, countedAt) = (nil, nil)
        trigger.name.log("running")
        let threads: [WorkerThread] = (0..<StreamLimits.shards).map { startLane($0, progress) }
        let isHolder = Result { try supervise(progress) }
        progress.withLock {
            $0.isStopping = true
            $0.leaseEnd = .now
        }
        for thread in threads { thread.join() }
        guard try isHolder.get() else { return trigger.name.log("another runner has taken over") }
        var last: TriggerProgress = progress.withLock { $0 }
        if last.lanes.allSatisfy(\.isClosed) { last.stop(because: StreamPlace.Gone.disabled) }
        var state: TriggerState = last.report
        state.runner = ""
        if let failure = last.failure { state.endedBy = "\(explained(failure))" }
        do {
            _ = try lease.renew(state)
        } catch {
            trigger.name.log("the last position is not stored, so the next runner may repeat some batches")
            throw last.failure ?? error
        }
        if let failure = last.failure { throw failure }
    }

    /// Returns true when all lanes have ended, and false if another runner has taken over.
    private func supervise(_ progress: Locked<TriggerProgress>) throws -> Bool {
        repeat {
            if Interruption.hasCome, !progress.withLock({ exchange(&$0.isStopping, with: true) }) {
                trigger.name.log("stopping after the running invocations")
            }
            if try outage.attempt({ try store(progress) }) == false { return false }
        } while !waiter.wait(
            atMost: Self.storeInterval, until: { progress.withLock { $0.lanes }.allSatisfy(\.hasEnded) })
        return true
    }

    private func store(_ progress: Locked<TriggerProgress>) throws -> Bool {
        let state: TriggerState = progress.withLock { $0.report }
        if let stored, stored.state == state, .now - stored.at < .seconds(trigger.takeoverSeconds) / 8 { return true }
        guard try lease.renew(state) else { return false }
        stored = (state, .now)
        progress.withLock { [end = lease.end] in $0.leaseEnd = end }
        // Other commands delete saved batches, and an earlier runner may add one late.
        if countedAt.map({ .now - $0 > .seconds(state.savedBatches > 0 ? 5 : 60) }) ?? true {
            let count: Int = try SavedBatches(table: table).count()
            countedAt = .now
            progress.withLock { $0.state.savedBatches += count - state.savedBatches }
        }
        return true
    }

    private func startLane(_ shard: Int, _ progress: Locked<TriggerProgress>) -> WorkerThread {
        let (trigger, addresses) = (trigger, table.sources.candidates)
        let (authorities, timeout) = (session.authorities, timeoutMilliseconds)
        let thread = WorkerThread { @Sendable in
            do {
                let session = try Session(addresses: addresses, token: trigger.token, format: .table)
                defer { session.close() }
                session.authorities = authorities
                session.timeoutMilliseconds = timeout
                try ShardLane(shard, of: trigger, progress, session).run()
            } catch {
                progress.withLock { $0.stop(because: error) }
            }
            progress.withLock { $0.lanes[shard].hasEnded = true }
        }
        guard let thread else { fatalError("the system allows no further thread") }
        return thread
    }

    private func explained(_ error: any Error) -> any Error {
        var gone = error as? StreamPlace.Gone
        if case ControlFailure.refused(let refusal) = error, refusal.code == DynamoError.Kind.resourceNotFound.rawValue
        {
            gone = .replaced
        }
        guard let gone else { return error }
        let reason: String =
            switch gone {
            case .invalid: "the trigger's stored position is not valid"
            case .replaced: "the trigger's stream is gone: it has expired, or the table was deleted or created anew"
            case .expired:
                "changes were missed: they are older than 24 hours, or the database may have lost writes; if the "
                    + "cluster's clocks are ahead, correct them at once, and the records return"
            case .disabled: "the stream was disabled, and the trigger has reached its end"
            }
        return ControlFailure.notCarriedOut(
            "\(reason); to go on with the oldest records that follow, run \(trigger.name.advised("resume-trigger")); "
                + "to remove the trigger, \(trigger.name.advised("delete-trigger"))")
    }
}
