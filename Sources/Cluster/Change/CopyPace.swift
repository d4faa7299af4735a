/// The settings that operators have made for the copying of one membership change: whether it is paused, and its rate.
/// Members merge these values, and for each setting the later command wins.
package struct CopyPace: Equatable, Sendable {
    package static let maximumBytesPerSecond = 1 << 40

    /// The epoch of the cluster record under which the settings apply.
    fileprivate(set) var epoch: UInt32
    package internal(set) var isPaused = false
    /// The cluster time of the last command to pause or resume, in milliseconds; 0 if there was none.
    var pauseSetAt: UInt64 = 0
    /// The most bytes per second that each member copies, or 0 for no limit. It applies only if `rateSetAt` is not 0.
    var rate = 0
    var rateSetAt: UInt64 = 0

    init(epoch: UInt32) { self.epoch = epoch }

    /// The rate that replaces `--copy-rate` on all members; nil if no operator has set one.
    package var bytesPerSecond: Int? { rateSetAt == 0 ? nil : rate }

    var isSet: Bool { pauseSetAt != 0 || rateSetAt != 0 }

    /// Applies an operator's command, in which nil leaves a setting as it is. The command wins over all that this node
    /// knows of, even if they were given at a node whose clock is ahead.
    mutating func set(isPaused: Bool?, bytesPerSecond: Int?, nowMilliseconds now: UInt64) {
        if let isPaused { (self.isPaused, pauseSetAt) = (isPaused, max(now, pauseSetAt.addingSaturated(1))) }
        if let bytesPerSecond { (rate, rateSetAt) = (bytesPerSecond, max(now, rateSetAt.addingSaturated(1))) }
    }

    /// Takes each setting from `other` that was made later. Ties are decided by the value, so that all members end with
    /// the same one.
    mutating func merge(_ other: CopyPace) {
        guard other.epoch == epoch else { return }
        if (other.pauseSetAt, other.isPaused ? 1 : 0) > (pauseSetAt, isPaused ? 1 : 0) {
            (isPaused, pauseSetAt) = (other.isPaused, other.pauseSetAt)
        }
        if (other.rateSetAt, other.rate) > (rateSetAt, rate) { (rate, rateSetAt) = (other.rate, other.rateSetAt) }
    }
}

/// Spreads the pace of the running membership change among the members. The pace is kept in memory only, because no
/// guarantee depends on it. Once an operator has set it, every member sends it to all others each second, so that it
/// also reaches a member that was cut off or has restarted.
final class PaceGossip {
    private static let intervalMilliseconds: UInt64 = 1_000

    private unowned let calls: any PeerCalls
    private let dependencies: MemberDependencies
    private var latest = CopyPace(epoch: 0)
    private var nextAt: UInt64 = 0

    init(calls: any PeerCalls, dependencies: MemberDependencies) {
        self.calls = calls
        self.dependencies = dependencies
    }

    /// The pace under the present cluster record. Each new change begins without a pause and without a rate.
    private(set) var pace: CopyPace {
        get { latest.epoch == calls.roster.record.epoch ? latest : CopyPace(epoch: calls.roster.record.epoch) }
        set { latest = newValue }
    }

    /// Carries the pace over to a new record that continues the change of the previous one.
    func keepPace() {
        if latest.epoch + 1 == calls.roster.record.epoch { latest.epoch += 1 }
    }

    func merge(_ other: CopyPace) { pace.merge(other) }

    /// Applies an operator's command and sends the result to all members. `completion` receives those that have not
    /// confirmed it, after this method has returned.
    func set(isPaused: Bool?, bytesPerSecond: Int?, completion: @escaping ([NodeID]) -> Void) {
        let now = dependencies.time.milliseconds
        pace.set(isPaused: isPaused, bytesPerSecond: bytesPerSecond, nowMilliseconds: now)
        let record = calls.roster.record
        let members = record.memberIndexes.filter { $0 != record.failedMember || $0 == calls.roster.selfIndex }
        let gathering = Gathering<Bool>(count: members.count) { confirmed in
            completion(zip(members, confirmed).filter { !$0.1 }.map { record.members[$0.0].nodeID })
        }
        for (position, member) in members.enumerated() { send(to: member) { gathering.set($0, at: position) } }
    }

    func tick() {
        let (now, roster) = (dependencies.clock.monotonicMilliseconds, calls.roster)
        guard now >= nextAt, pace.isSet else { return }
        nextAt = now + Self.intervalMilliseconds
        for member in roster.record.memberIndexes where member != roster.selfIndex {
            if roster.liveness(of: member) != .dead { send(to: member) { _ in } }
        }
    }

    private func send(to member: MemberIndex, completion: @escaping (_ isConfirmed: Bool) -> Void) {
        calls.call(
            member, .change(.pace(pace)), over: .bulk, trace: .none,
            timeoutMilliseconds: dependencies.settings.replicaTimeoutMilliseconds
        ) { completion($0 == .success(.stored)) }
    }
}
