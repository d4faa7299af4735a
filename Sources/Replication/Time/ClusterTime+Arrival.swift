// A node that was frozen or paused finds requests in its sockets. They may be as old as the standstill, and neither the
// kernel nor the clocks of a paused machine show that.
extension ClusterTime {
    /// A long time that has passed while this node did not run.
    struct Standstill {
        /// Cluster time before it, or before the first of several.
        let beganAtMilliseconds: UInt64
        /// The time of the monotonic clock by which the node has read the requests that were waiting.
        let backlogEndMilliseconds: UInt64
    }

    /// The earliest cluster time at which a request that begins now may have reached this machine, except for delays
    /// within the margin of `TokenLimits`.
    package var earliestArrivalMilliseconds: UInt64 {
        steadyClock.lookForGap()
        lookForWallClockStep()
        guard let standstill = recentStandstill, !PlantedFault.backlogTakenForNew.isPlanted else { return milliseconds }
        return min(standstill.beganAtMilliseconds, milliseconds)
    }

    /// A single node has no peers that correct its time after a pause. Its wall clock is set instead.
    package func lookForWallClockStep() {
        guard offset == nil, !PlantedFault.ownClockStepIgnored.isPlanted else { return }
        let present = Int64(clock.wallMilliseconds) - Int64(clock.monotonicMilliseconds)
        guard let earlier = exchange(&wallOffsetMilliseconds, with: present), present > earlier else { return }
        noteSkip(milliseconds: UInt64(present - earlier))
    }

    private var recentStandstill: Standstill? {
        guard let standstill, clock.monotonicMilliseconds < standstill.backlogEndMilliseconds else { return nil }
        return standstill
    }

    /// Notes that cluster time has just skipped so far ahead: by a gap of the monotonic clock, or by a correction.
    func noteSkip(milliseconds skipped: UInt64) {
        guard skipped >= tokenLimits.marginMilliseconds else { return }
        let before = milliseconds.subtractingToZero(skipped)
        standstill = Standstill(
            beganAtMilliseconds: min(before, recentStandstill?.beganAtMilliseconds ?? .max),
            backlogEndMilliseconds: clock.monotonicMilliseconds + tokenLimits.backlogMilliseconds)
    }
}
