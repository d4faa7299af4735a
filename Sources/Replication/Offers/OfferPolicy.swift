/// Decides whether a conditional write is offered in one round. Only `grantor` matters for correctness. The rest
/// avoids offers that would probably fail, or take longer than two rounds.
final class OfferPolicy {
    /// The moving average of how long a replica takes to sync a fence or an offer.
    private struct Latency {
        /// The fences of one batch all take the same time, so the average must span many batches.
        private static let samples: UInt64 = 128
        private let longestNanoseconds: UInt64
        private(set) var nanoseconds: UInt64 = 0

        init(longestMilliseconds: UInt64) { longestNanoseconds = longestMilliseconds * 1_000_000 }

        /// A long stall counts no more than a short one.
        mutating func add(_ sample: UInt64) {
            nanoseconds = ((Self.samples - 1) * nanoseconds + min(sample, longestNanoseconds)) / Self.samples
        }
    }

    /// After this time without the grant of its own replica, a coordinator asks the others for the fence, too.
    static let ownFenceMilliseconds: UInt64 = 10
    /// Another member gets at least as long, and this multiple of the time in which peers usually answer.
    private static let patienceFactor: UInt64 = 4
    /// A disk that grants fences within this time is never too slow.
    private static let quickNanoseconds: UInt64 = 1_000_000
    /// The pause after an offer has failed for a cause that would make the next ones fail, too.
    private static let pauseMilliseconds: UInt64 = 2_000
    private static let busyItemSlots: Int = 2_048

    private let clock: any TimeSource
    private let busyItems: RecentWrites
    private var pausedUntilMilliseconds: UInt64 = 0
    private var own = Latency(longestMilliseconds: 2 * OfferPolicy.ownFenceMilliseconds)
    private var fastestPeer = Latency(longestMilliseconds: 2 * OfferPolicy.ownFenceMilliseconds)
    /// Like `fastestPeer`, but it also follows the long times of a cluster that is busy or far apart.
    private var usualPeer = Latency(
        longestMilliseconds: CoordinatorLimits.readerWaitMilliseconds / OfferPolicy.patienceFactor)
    /// The other members whose grants have lately come too late.
    private let slowGrantors: SlowReaders

    init(clock: any TimeSource) {
        self.clock = clock
        busyItems = RecentWrites(clock: clock, slots: Self.busyItemSlots)
        slowGrantors = SlowReaders(clock: clock)
    }

    /// Returns the replica that alone may be asked for the fence of an offer; nil if no offer is safe.
    static func grantor(among replicas: ReplicaSet, _ context: OperationContext) -> MemberIndex? {
        let record = context.roster.record
        guard record.level >= .offers || PlantedFault.offerBelowLevel.isPlanted, isSafe(for: replicas, in: record)
        else { return nil }
        if let own = context.ownReplica(in: replicas) { return context.ownReplicaVotes(in: replicas) ? own : nil }
        guard record.level >= .nearOffers || PlantedFault.nearOfferBelowLevel.isPlanted else { return nil }
        return context.readers(of: replicas).first
    }

    /// Whether any two replicas are a quorum for a fence. [Otherwise: A and B of five replicas overwrite what the other
    /// three have acknowledged.] Two must also be a quorum for the write, or it would always take three syncs in turn.
    private static func isSafe(for replicas: ReplicaSet, in record: ClusterRecord) -> Bool {
        guard record.next == nil else { return PlantedFault.offerDuringChange.isPlanted }
        return replicas.members.count == 3 && replicas.size(of: .fence) == 2 && replicas.size(of: .write) == 2
            || PlantedFault.offerAmongFive.isPlanted
    }

    /// Returns why a safe offer should not be made now; nil if it should.
    func obstacle(for replicas: ReplicaSet, grantor: MemberIndex, _ services: OperationServices) -> OfferResult? {
        guard services.settings.pausesOffers else { return nil }
        let roster = services.roster
        let isOwn = grantor == roster.selfIndex
        guard replicas.members.allSatisfy({ roster.liveness(of: $0) == .alive && roster.bootNonce(of: $0) != nil }),
            !services.arrears.isBehind(grantor), !isOwn || services.store.refusal == nil,
            services.time.confirmedMilliseconds != nil, clock.monotonicMilliseconds >= pausedUntilMilliseconds
        else { return .degraded }
        let place = replicas.place
        if services.store.fences[place] != nil, services.offeredRows[place] == nil { noteCompetition(at: place) }
        if busyItems.contains(place) { return .busyItem }
        let isSlow = isOwn ? isOwnDiskSlow : slowGrantors.contains(grantor)
        return isSlow ? .slowDisk : nil
    }

    /// Returns the time after which a coordinator without a grant asks the other replicas for the fence, too.
    func patienceMilliseconds(isOwn: Bool) -> UInt64 {
        max(Self.ownFenceMilliseconds, isOwn ? 0 : Self.patienceFactor * usualPeer.nanoseconds / 1_000_000)
    }

    /// [Otherwise: each write waits for a frozen member, until that counts as suspect.]
    func noteLate(_ grantor: MemberIndex, at place: RowPlace) {
        if !busyItems.contains(place) { slowGrantors.note(grantor) }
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

    func noteFastestPeer(nanoseconds: UInt64) {
        fastestPeer.add(nanoseconds)
        usualPeer.add(nanoseconds)
    }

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
