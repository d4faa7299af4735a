/// One PUT or DELETE: a round of version requests if needed, a new version above the versions found, a round of writes.
///
/// A strong write takes two rounds, as in the multi-writer register of Lynch and Shvartsman (1997), after Attiya,
/// Bar-Noy and Dolev. With one round, a coordinator whose clock is behind could acknowledge a write that an earlier
/// write with a later version hides.
///
/// An eventual write takes one acknowledgement, and waits for that of the replica that an eventual read through this
/// node would ask first. [Otherwise: another replica acknowledges sooner, and the client's next read does not find the
/// item.]
final class WriteOperation: Operation {
    enum Kind {
        case put([UInt8])
        case delete
    }

    private enum State {
        case created, askingVersions, confirming, writing, fencing, finished
    }

    /// The requested change: a put with the item's value, or a delete. The value is dropped once it has been sent, to
    /// free its memory: the finished operation may stay in a queue of timers behind one that still runs.
    private var kind: Kind
    private let consistency: Consistency
    private var replicas: ReplicaSet
    private let context: OperationContext
    private var completion: ((Coordinator.WriteAnswer) -> Void)?
    private var state = State.created
    private var deadline: UInt64 = 0
    private var versions: VersionRound?
    private var round: WriteRound?
    /// The write's share of each replica's limit for the bytes of unanswered writes; nil once the write is sent.
    private var room: WriteRoom?
    /// A timestamp that no version in this node's own replica exceeds, so that the replica need not be asked for its
    /// version. Read once per operation, because cluster time may change before the timestamp is used.
    private var ownFloor: HybridTimestamp?
    /// The replica whose acknowledgement an eventual write waits for; nil for a strong write, and when the write has
    /// waited long enough.
    private var awaited: MemberIndex?
    /// The item that the write has sent to the replicas; nil until it is sent.
    private var sent: StoredItem?
    /// Whether an earlier round of writes, before the members of the cluster changed, may still take effect.
    private var mayTakeEffect = false
    /// The conditional write by which a plain strong write continues, if a newer write has overtaken it or clients make
    /// conditional writes of the same item; nil while the write takes its ordinary rounds.
    private var fencedWrite: FencedWrite?
    /// The strong read by which a delete that found no item confirms that there is none; nil until that read begins.
    private var confirmation: StrongRead?

    init(
        _ kind: Kind, _ replicas: ReplicaSet, _ consistency: Consistency, _ context: OperationContext,
        completion: @escaping (Coordinator.WriteAnswer) -> Void
    ) {
        self.kind = kind
        self.replicas = replicas
        self.consistency = consistency
        self.context = context
        self.completion = completion
    }

    var isFinished: Bool { state == .finished }

    func start() {
        precondition(state == .created, "a write operation starts once")
        deadline = context.scheduler.nextDeadline
        requestRoom()
    }

    private func requestRoom() {
        let room = WriteRoom(weightBytes, replicas, quorum: quorum, context.services.admission)
        self.room = room
        room.request { [self] isGranted in
            if isGranted { begin() } else { fail(.overloaded) }
        }
    }

    /// Begins the write, now that the windows of its replicas have room for it. Nothing of the write was sent before.
    private func begin() {
        switch consistency {
        case .strong: startStrong()
        case .eventual: startEventual()
        }
    }

    /// The approximate size of the write in bytes, which counts against each replica's limit for unanswered writes.
    private var weightBytes: Int {
        let value = if case .put(let value) = kind { value.count } else { 0 }
        return CoordinatorLimits.writeOverheadBytes + replicas.key.bytes.count + value
    }

    /// The quorum that must acknowledge the write: a write quorum for a strong write, one replica for an eventual
    /// write.
    private var quorum: Quorum { consistency == .strong ? .write : .eventual }

    /// Ends a write that cannot be started, with `reason` as its failure.
    func reject(_ reason: Unavailable.Reason) {
        precondition(state == .created, "a write operation was rejected after it had started")
        fail(reason)
    }

    func hedge() { versions?.hedge() }

    func endReaderWait() {
        guard let slow = awaited.take() else { return }
        context.services.slowReaders.note(slow)
        versions?.hedge()
        round?.stopAwaiting()
    }

    /// Begins again with the replicas that the item has now. If it was sent already, it is sent again with the same
    /// version. [With a new version the write might take effect twice.]
    func membersChanged() {
        replicas = ReplicaSet(table: replicas.table, key: replicas.key, in: context.roster)
        versions?.cancel()
        room?.leaveAll()
        awaited = nil
        if let fencedWrite { return fencedWrite.membersChanged() }
        confirmation?.cancel()
        guard let sent else { return requestRoom() }
        mayTakeEffect = mayTakeEffect || round?.mayTakeEffect ?? false
        round?.cancel()
        if consistency == .eventual { awaited = context.eventualReaders(of: replicas).first }
        send(sent)
    }

    func expire(afterMilliseconds timeout: UInt64) {
        round?.stopAwaiting()
        fencedWrite?.cancel()
        confirmation?.cancel()
        if !isFinished { fail(.timedOut(afterMilliseconds: timeout)) }
    }

    /// Ends a strong write if its deadline has passed, and returns whether it has.
    private func expireIfLate() -> Bool {
        consistency == .strong && context.scheduler.expire(self, ifPast: deadline)
    }
}

// The first round of a write: reads the versions that replicas hold, so that the new version can be above them.
extension WriteOperation {
    private func startStrong() {
        if PlantedFault.oneRoundStrongWrite.isPlanted, case .put = kind { return write(above: nil) }
        let own = floorCoversOwnReplica() ? context.ownReplica(in: replicas) : nil
        if replicas.isQuorum(.fence, where: { $0 == own }) { return write(above: nil) }
        ask(context.readers(of: replicas).filter { $0 != own }, for: .fence, exempt: own)
    }

    /// Whether every new version exceeds the versions in this node's own replica, which then need not be asked.
    private func floorCoversOwnReplica() -> Bool {
        guard case .put = kind, context.ownReplicaVotes(in: replicas) else { return false }
        ownFloor = context.services.stamper.ownFloor
        return ownFloor != nil
    }

    /// Starts an eventual write. The new version needs to exceed the version in one replica: this node's own, or else
    /// the first to answer.
    private func startEventual() {
        let readers = context.eventualReaders(of: replicas)
        if let first = readers.first, !context.services.slowReaders.contains(first) {
            awaited = first
            context.scheduler.limitReaderWait(of: self)
        }
        if floorCoversOwnReplica() { return write(above: nil) }
        ask(readers, for: .anyReader)
    }

    private func ask(_ members: [MemberIndex], for quorum: Quorum, exempt: MemberIndex? = nil) {
        state = .askingVersions
        let round = VersionRound(
            replicas, context, .init(members: members, quorum: quorum, exempt: exempt)
        ) { [self] in versionsEnded($0) }
        versions = round
        round.start()
        // If the client has just written the item through this node and now deletes it, no hedged request is sent: the
        // other replicas may not hold the item yet.
        let mayMissOwnWrite = awaited != nil && context.services.acknowledgedWrites.contains(replicas.place)
        if !mayMissOwnWrite { context.scheduler.hedge(self) }
    }

    private func versionsEnded(_ outcome: VersionRound.Outcome) {
        guard state == .askingVersions, let versions, !expireIfLate() else { return }
        switch outcome {
        case .short(let last): return fail(replicas.tooFewReplicas(last))
        case .tableDeleted: return answer(.noTable)
        case .answered: break
        }
        if let newest = versions.newest, isContended(newest) {
            return fence(takeItem(newest.version), isSent: false, above: newest.version)
        }
        guard case .delete = kind else { return write(above: versions.newest?.version) }
        if let newest = versions.newest, !newest.isTombstone { return write(above: newest.version) }
        answerNothingToDelete(versions)
    }

    /// Answers a delete that found no item. As in a read, a tombstone must be held by W replicas before it is reported.
    /// An eventual delete that found nothing at the first replica asks a read quorum before it answers.
    private func answerNothingToDelete(_ versions: VersionRound) {
        if consistency == .eventual {
            if versions.isQuorum(.read) { return answer(.noItem) }
            return ask(context.readers(of: replicas), for: .read)
        }
        guard let tombstone = versions.newest?.version else { return answer(.noItem) }
        let holders = versions.holders(of: tombstone)
        let isHeldByQuorum = replicas.isQuorum(.write, of: holders)
        guard !isHeldByQuorum, !tombstone.isPurgeMark, !PlantedFault.noWriteBack.isPlanted else {
            return answer(.noItem)
        }
        confirmAbsence()
    }

    /// Checks by a strong read whether there is really no item to delete. If the read finds none, no later read finds
    /// an older item again.
    private func confirmAbsence() {
        state = .confirming
        let read = StrongRead(replicas, context, deadline: deadline) { [self] outcome in
            guard state == .confirming else { return }
            switch outcome {
            case .item(let item): if item?.live == nil { answer(.noItem) } else { startStrong() }
            case .noTable: answer(.noTable)
            case .unavailable(let unavailable): fail(unavailable.reason)
            case .undecided: preconditionFailure("a read that settles its key was answered as undecided")
            }
        }
        confirmation = read
        read.start()
    }
}

// The second round of a write: sends the new version to all replicas.
extension WriteOperation {
    private func write(above found: Version?) {
        let floor = [found?.clock, ownFloor, versions?.floor].compactMap(\.self).max()
        let version = context.services.stamper.stamp(above: floor)
        send(takeItem(version))
    }

    /// Whether a plain strong write must take the rounds of a conditional one, because clients make conditional writes
    /// of the same item at present. An ordinary strong write would be correct, too, but it would hide whether a
    /// conditional write just before it took effect: the client of that write would learn only that the outcome is
    /// unknown.
    private func isContended(_ newest: HeldVersion) -> Bool {
        let services = context.services
        let age = services.time.milliseconds.subtractingToZero(newest.version.clock.milliseconds)
        let isNeeded = if case .delete = kind { !newest.isTombstone } else { true }
        return consistency == .strong && newest.isConditional && isNeeded && age < FenceLimits.settleMilliseconds
            && services.fenceSupport.problem == nil
    }

    /// Executes an unconditional put or delete by the consensus protocol of conditional writes, which orders it among
    /// them. `isSent` is true if replicas were sent the write before, under the version of `item`, so that it may still
    /// take effect.
    private func fence(_ item: StoredItem, isSent: Bool, above floor: Version) {
        state = .fencing
        context.observer.noted(.fencing(.plainWrite))
        room.take()?.leaveAll()
        let write = FencedWrite(
            .init(plain: item), replicas, context, sent: isSent ? item : nil,
            within: .init(floor: floor, deadline: deadline)
        ) { [self] outcome in
            guard state == .fencing else { return }
            switch outcome {
            case .written(let result): answer(.done(result.version))
            case .noTable: answer(.noTable)
            case .unavailable(let unavailable):
                context.observer.noted(.quorumFailed(consistency, isWrite: true))
                answer(.unavailable(unavailable))
            case .unchanged, .repeated, .otherRequest, .unsupported:
                preconditionFailure("a plain write was answered like a conditional one")
            }
        }
        fencedWrite = write
        write.start()
    }

    private func takeItem(_ version: Version) -> StoredItem {
        guard case .put(let value) = kind else { return StoredItem(tombstone: version) }
        kind = .put([])
        return StoredItem(version: version, isTombstone: false, value: value)
    }

    private func send(_ item: StoredItem) {
        state = .writing
        sent = item
        var options = WriteRound.Options(quorum: quorum, awaited: awaited, room: room.take())
        if PlantedFault.acksKeptAcrossRecords.isPlanted { options.knownHolders = self.round?.holders ?? [] }
        let round = WriteRound(replicas, context, item: item, options) { [self] outcome in
            guard state == .writing else { return }
            switch outcome {
            case .acknowledged:
                if expireIfLate() { return }
                if consistency == .eventual { context.services.acknowledgedWrites.note(replicas.place) }
                answer(.done(item.version))
            case .overtaken(let version): overtaken(item, by: version)
            case .tableDeleted: answer(.noTable)
            case .short(let last): fail(replicas.tooFewReplicas(last))
            }
        }
        self.round = round
        round.start()
    }

    /// Continues a write that too many replicas have refused because they hold a newer one: sends it again under a
    /// higher version, makes it in the rounds of a conditional write, or lets it fail.
    private func overtaken(_ item: StoredItem, by version: Version) {
        if PlantedFault.concludeWithoutFence.isPlanted, consistency == .strong {
            kind = item.isTombstone ? .delete : .put(item.value)
            return write(above: version)
        }
        let maySendAgain = !mayTakeEffect && round?.mayTakeEffect == false
        guard consistency == .eventual || replicas.members.count == 1 else {
            return fence(item, isSent: !maySendAgain, above: max(version, item.version))
        }
        // If every replica has refused the write because of a newer conditional one, none will ever store it, so it can
        // be sent again under a higher version.
        guard maySendAgain else { return fail(.contended) }
        kind = item.isTombstone ? .delete : .put(item.value)
        write(above: version)
    }

    private func fail(_ reason: Unavailable.Reason) {
        context.observer.noted(.quorumFailed(consistency, isWrite: true))
        let mayTakeEffect = mayTakeEffect || round?.mayTakeEffect ?? false
        let outcome = fencedWrite?.outcome ?? (mayTakeEffect ? .unknown : .notApplied)
        answer(
            .unavailable(
                Unavailable(
                    reason: reason, acks: round?.acks ?? 0, required: replicas.size(of: quorum), outcome: outcome)))
    }

    private func answer(_ answer: Coordinator.WriteAnswer) {
        state = .finished
        sent = nil
        room?.leaveAll()
        guard let completion = completion.take() else { preconditionFailure("a write was answered twice") }
        context.end(ClusterWorkEnd(answer))
        context.scheduler.complete { completion(answer) }
    }
}

extension StoredItem {
    package init(tombstone version: Version) {
        self.init(version: version, isTombstone: true, value: [])
    }
}
