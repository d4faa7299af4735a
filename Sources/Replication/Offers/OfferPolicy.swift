/// Decides whether a conditional write is offered in one round. Only `isSafe` matters for correctness. The rest avoids
/// offers that would probably fail, or take longer than two rounds.
final class OfferPolicy {
    /// The moving average of how long a replica takes to sync a fence or an offer.
    private struct Latency {
        private static let longestNanoseconds: UInt64 = 2 * OfferPolicy.ownFenceMilliseconds * 1_000_000
        /// The fences of one batch all take the same time, so the average must span many batches.
        private static let samples: UInt64 = 128
        private(set) var nanoseconds: UInt64 = 0

        /// A long stall counts no more than a short one.
        mutating func add(_ sample: UInt64) {
            nanoseconds = ((Self.samples - 1) * nanoseconds + min(sample, Self.longestNanoseconds)) / Self.samples
        }
    }

    /// After this time without the grant of its own replica, a coordinator asks the others for the fence, too.
    static let ownFenceMilliseconds: UInt64 = 10
    /// A disk that grants fences within this time is never too slow.
    private static let quickNanoseconds: UInt64 = 1_000_000
    /// The pause after an offer has failed for a cause that would make the next ones fail, too.
    private static let pauseMilliseconds: UInt64 = 2_000
    private static let busyItemSlots: Int = 2_048

    private let clock: any TimeSource
    private let busyItems: RecentWrites
    private var pausedUntilMilliseconds: UInt64 = 0
    private var own: Latency = Latency()
    private var fastestPeer: Latency = Latency()

    init(clock: any TimeSource) {
        self.clock = clock
        busyItems = RecentWrites(clock: clock, slots: Self.busyItemSlots)
    }

    /// Whether this node's replica and any other are a quorum for a fence. [Otherwise: A and B of five replicas
    /// overwrite what the other three have acknowledged.] The other two must also be a quorum for the write, or it
    /// would always take three syncs in turn.
    static func isSafe(for replicas: ReplicaSet, _ context: OperationContext) -> Bool {
        let record = context.roster.record
        guard record.level >= .offers || PlantedFault.offerBelowLevel.isPlanted, context.ownReplicaVotes(in: replicas)
        else { return false }
        guard record.next == nil else { return PlantedFault.offerDuringChange.isPlanted }
        return replicas.members.count == 3 && replicas.size(of: .fence) == 2 && replicas.size(of: .write) == 2
            || PlantedFault.offerAmongFive.isPlanted
    }

    /// Returns why a safe offer should not be made now; nil if it should.
    func obstacle(for replicas: ReplicaSet, _ services: OperationServices) -> OfferResult? {
        guard services.settings.pausesOffers else { return nil }
        let roster = services.roster
        guard replicas.members.allSatisfy({ roster.liveness(of: $0) == .alive && roster.bootNonce(of: $0) != nil }),
            !services.arrears.isOwnBehind, services.store.refusal == nil, services.time.confirmedMilliseconds != nil,
            clock.monotonicMilliseconds >= pausedUntilMilliseconds
        else { return .degraded }
        let place = replicas.place
        if services.store.fences[place] != nil, services.offeredRows[place] == nil { noteCompetition(at: place) }
        if busyItems.contains(place) { return .busyItem }
        return isOwnDiskSlow ? .slowDisk : nil
    }

    /// An offer waits for this node's disk in place of a peer, and the next fence may wait for its row. That pays only
    /// while the disk answers clearly sooner than a peer does.
    private var isOwnDiskSlow: Bool {
        guard own.nanoseconds > Self.quickNanoseconds else { return false }
        return own.nanoseconds >= Self.ownFenceMilliseconds * 1_000_000
            || own.nanoseconds > fastestPeer.nanoseconds / 4 * 3
    }

    /// The fence of a busy item also waits for its turn, which says nothing about the disk.
    func noteOwnFence(nanoseconds: UInt64, at place: RowPlace) {
        if !busyItems.contains(place) { own.add(nanoseconds) }
    }

    func noteFastestPeer(nanoseconds: UInt64) { fastestPeer.add(nanoseconds) }

    /// Fences let competing coordinators take turns, and offers do not.
    func noteCompetition(at place: RowPlace) { busyItems.note(place) }

    func note(_ result: OfferResult, at place: @autoclosure () -> RowPlace) {
        switch result {
        case .accepted, .degraded, .busyItem, .slowDisk: break
        // The fence that follows brings the table up to date on both sides.
        case .table: break
        case .conflict, .ownFence: noteCompetition(at: place())
        case .time, .restart, .refused, .noAnswer:
            pausedUntilMilliseconds = clock.monotonicMilliseconds + Self.pauseMilliseconds
        }
    }
}
