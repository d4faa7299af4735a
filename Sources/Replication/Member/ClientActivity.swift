/// Tells whether this node is serving clients, either its own or those of other nodes. Background repair slows down
/// while it is.
package final class ClientActivity {
    private let scheduler: OperationScheduler
    private let clock: any TimeSource
    /// The monotonic time in milliseconds at which this replica last received a request from another node on behalf of
    /// a client. Background repair slows down for a short time afterwards.
    private var servedAt: UInt64?

    package init(scheduler: OperationScheduler, clock: any TimeSource) {
        self.scheduler = scheduler
        self.clock = clock
    }

    package func serve() { servedAt = clock.monotonicMilliseconds }

    package var isBusy: Bool { scheduler.operationsRunning > 0 || isServing }

    private var isServing: Bool {
        guard let servedAt else { return false }
        return clock.monotonicMilliseconds < servedAt + ActivityLimits.servingMilliseconds
    }
}
