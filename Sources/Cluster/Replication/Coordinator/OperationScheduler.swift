/// Runs the timers of the operations that this node coordinates, such as timeouts and the delays before hedged
/// requests. If an operation finishes while it is still being started, the scheduler defers its completion handler to
/// the end of the event loop iteration. Must be used only on the event loop's thread.
package final class OperationScheduler {
    private let clock: any TimeSource
    private let observer: any ClusterObserver
    private var running: DelayQueue<any Operation>
    /// The running operations that time out before their turn in `running`, because they continue earlier work.
    private var continuations: [(deadline: UInt64, operation: any Operation)] = []
    private var hedges = DelayQueue<any Operation>(delayMilliseconds: CoordinatorLimits.hedgeMilliseconds)
    private var readerWaits = DelayQueue<any Operation>(
        delayMilliseconds: CoordinatorLimits.readerWaitMilliseconds)
    private var graces: DelayQueue<TableOperation>
    /// The client operations that are backing off after a conflict with another node's conditional write. Each element
    /// has the time at which to resume and the closure that does so. The list is not sorted.
    private var pauses: [(due: UInt64, work: () -> Void)] = []
    /// Whether an operation is being started, so that it must not report its result yet.
    private(set) var isStarting = false
    private let enqueued = DeferredWork()

    package init(_ dependencies: MemberDependencies) {
        clock = dependencies.clock
        observer = dependencies.observer
        running = DelayQueue(delayMilliseconds: dependencies.settings.operationTimeoutMilliseconds)
        // A creation has its second round after a grace period, so that must end well before the timeout.
        graces = DelayQueue(delayMilliseconds: min(CoordinatorLimits.graceMilliseconds, running.delayMilliseconds / 3))
    }

    package var operationsRunning: Int { running.count }

    /// The time at which an operation that starts now times out. The operation keeps it, to check later whether it is
    /// late.
    package var nextDeadline: UInt64 { deadlineClock + running.delayMilliseconds }

    package func deadline(inMilliseconds delay: UInt64) -> UInt64 { deadlineClock + delay }

    /// Ends an operation if its deadline has passed, and returns whether it has. A strong operation calls this before
    /// it uses the answer of a replica, because `tick` may not have run since the deadline. [Otherwise: a node is
    /// frozen for longer than the operation timeout. When it continues, it reads the answers of replicas from its
    /// sockets before its timers run. A replica that had acknowledged the write has lost its disk meanwhile and has
    /// recovered without the write: a recovery waits only until all operations must have timed out.]
    func expire(_ operation: any Operation, ifPast deadline: UInt64) -> Bool {
        guard isPast(deadline) else { return false }
        operation.expire(afterMilliseconds: timeoutMilliseconds)
        return true
    }

    package func isPast(_ deadline: UInt64) -> Bool {
        deadlineClock >= deadline && !PlantedFault.lateAnswerCounts.isPlanted
    }

    package var timeoutMilliseconds: UInt64 { running.delayMilliseconds }

    package func start(_ operation: any Operation) {
        running.dropFirst(while: \.isFinished)
        running.add(operation, nowMilliseconds: deadlineClock)
        let wasStarting = exchange(&isStarting, with: true)
        operation.start()
        isStarting = wasStarting
    }

    /// Starts an operation that continues the work of an earlier one, and so times out at its `deadline`.
    func start(_ operation: any Operation, endingAt deadline: UInt64) {
        if deadline < nextDeadline { continuations.append((deadline, operation)) }
        start(operation)
    }

    func start(_ operations: [WriteOperation], endingAt deadline: UInt64) {
        for operation in operations { start(operation, endingAt: deadline) }
    }

    private func expireContinuations(nowMilliseconds now: UInt64) {
        guard !continuations.isEmpty else { return }
        let due = continuations.filter { $0.deadline <= now }
        continuations.removeAll { $0.deadline <= now || $0.operation.isFinished }
        for (_, operation) in due where !operation.isFinished {
            operation.expire(afterMilliseconds: timeoutMilliseconds)
        }
    }

    /// Notifies all running operations that the cluster's membership has changed, so that they can switch to the new
    /// replicas of their keys.
    package func membersChanged() {
        for operation in running.elements where !operation.isFinished { operation.membersChanged() }
    }

    /// Schedules the hedged request of an operation: `operation.hedge` is called after the hedge delay, unless the
    /// operation has finished by then.
    func hedge(_ operation: any Operation) {
        hedges.add(operation, nowMilliseconds: deadlineClock)
    }

    /// Starts the timer that limits how long an eventually consistent operation waits for its preferred replica. Reads
    /// and writes of a key prefer the same replica, so that a client reads its own writes. The timer calls
    /// `operation.endReaderWait` unless the operation has finished by then.
    func limitReaderWait(of operation: any Operation) {
        readerWaits.dropFirst(while: \.isFinished)
        readerWaits.add(operation, nowMilliseconds: deadlineClock)
    }

    /// Schedules the end of an operation's grace period. That is the time for which the creation or deletion of a
    /// table, when a quorum has answered, still waits for the other live members.
    func startGrace(of operation: TableOperation) {
        graces.add(operation, nowMilliseconds: deadlineClock)
    }

    /// Calls `work` after a delay. Operations use this to pause before they try again.
    package func resume(afterMilliseconds delay: UInt64, _ work: @escaping () -> Void) {
        pauses.append((deadlineClock + delay, work))
    }

    private func endPauses(nowMilliseconds now: UInt64) {
        guard !pauses.isEmpty else { return }
        let due = pauses.filter { $0.due <= now }
        pauses.removeAll { $0.due <= now }
        for pause in due { pause.work() }
    }

    /// Fires the timers of running operations that are due: retries, hedged requests, timeouts, and the end of waits
    /// for replicas beyond the quorum. Must be called at least every few milliseconds while operations run, because
    /// hedged requests are due after 10 ms.
    package func tick() {
        let now = deadlineClock
        expireContinuations(nowMilliseconds: now)
        endPauses(nowMilliseconds: now)
        for operation in hedges.takeDue(nowMilliseconds: now) where !operation.isFinished {
            observer.noted(.hedged)
            operation.hedge()
        }
        for operation in readerWaits.takeDue(nowMilliseconds: now) where !operation.isFinished {
            operation.endReaderWait()
        }
        for operation in graces.takeDue(nowMilliseconds: now) { operation.endGrace() }
        // [Otherwise: the operations that have finished behind a slow one keep their items in memory until it ends.]
        running.dropAll(where: \.isFinished)
        readerWaits.dropAll(where: \.isFinished)
        for operation in running.takeDue(nowMilliseconds: now) where !operation.isFinished {
            operation.expire(afterMilliseconds: running.delayMilliseconds)
        }
    }

    private var deadlineClock: UInt64 {
        PlantedFault.wallClockDeadlines.isPlanted ? clock.wallMilliseconds : clock.monotonicMilliseconds
    }
}

// Deferred closures, which run at the end of the event loop iteration. For example, an operation that fails at once
// defers its completion handler, so that the handler runs only after the method that started the operation has
// returned.
extension OperationScheduler {
    package var hasEnqueued: Bool { !enqueued.isEmpty }

    package func enqueue(_ work: @escaping () -> Void) {
        enqueued.append(work)
    }

    /// Runs the work that operations have put off to the end of the loop iteration, such as reports of their results.
    /// Work that is put off meanwhile is run, too.
    package func runEnqueued() {
        while !enqueued.isEmpty { enqueued.run() }
    }

    /// Reports the result of an operation to the code that requested it. While the operation is still being started,
    /// the report is put off to the end of the loop iteration, so that it never comes before the requesting call has
    /// returned.
    package func complete(_ completion: @escaping () -> Void) {
        if isStarting { enqueue(completion) } else { completion() }
    }
}
