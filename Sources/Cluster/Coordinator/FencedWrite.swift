/// One write that depends on the item it replaces: no other write takes effect between the item that it was computed
/// from and its result. It takes three rounds.
///
/// 1. A strong read. If the change has nothing to write, the operation ends here.
/// 2. A fence at the replicas, above all versions seen: from now on they refuse older writes. The newest item that they
///    hold is the one that the change is computed from.
/// 3. The write of the result, under the version that the fence was made for. It takes effect when W replicas have
///    stored it. Replicas refuse it if another coordinator has made a newer fence meanwhile. Then the operation starts
///    over, and first finds out from the item's lineage, the list of its recent changes, whether its last write took
///    effect after all.
///
/// This is the consensus protocol CASPaxos (Rystsov, 2018), of which the items themselves are the state: a plain write
/// is an accept without a prepare, which it may skip because it does not depend on an earlier value. The same rounds
/// decide a plain write that a newer one has overtaken, and settle a key whose last write only some replicas hold.
///
/// A version that replicas have refused can still take effect: if a single replica has stored it, another coordinator
/// may compute the next item from it. So the operation remembers each version that it has sent.
/// [A put of 0 reaches one replica, is refused by the others, and is sent again under a new version. An increment finds
/// the first 0 and stores 1. The second 0 is refused; if the first were forgotten, a third would undo the increment.]
final class FencedWrite: QueuedChange {
    /// A version that this operation has sent to replicas before. It may still take effect, although too few replicas
    /// have acknowledged it.
    private struct Attempt {
        let version: Version
        /// The item to report to the client as the result of its change, if this version takes effect. If the change
        /// took effect before, under an earlier version, and was replaced since, replicas are sent the newer item under
        /// this version, but the client still gets the result of its change.
        let result: StoredItem
    }

    struct Goal {
        enum Kind {
            case change
            /// A plain put or delete, which does not depend on the item that it replaces.
            case plain
            /// To settle the key, which decides whether an unfinished write took effect: the newest item is written to
            /// W replicas again, with the same value and a new version.
            case settle
        }

        let kind: Kind
        let change: ItemChange

        init(_ change: ItemChange) { (kind, self.change) = (.change, change) }

        /// A plain write as the goal of the operation: a put of the value of `item`, or a delete if `item` is a
        /// tombstone.
        init(plain item: StoredItem) {
            kind = .plain
            change = ItemChange(identity: .none) { _ in item.isTombstone ? .delete : .put(item.value) }
        }

        private init(_ kind: Kind) {
            self.kind = kind
            change = ItemChange(identity: .none) { _ in .nothing }
        }

        static var settle: Goal { Goal(.settle) }
    }

    /// The caller's limits for the operation: a deadline, and a version that all new versions must exceed.
    struct Limits {
        /// The highest version of the key that the caller has seen. All versions that the operation creates are above
        /// it, so that replicas do not refuse them as old.
        let floor: Version
        /// When the caller ends the operation, in milliseconds of the monotonic clock.
        let deadline: UInt64
    }

    private let goal: Goal
    private let earlier: EarlierRequest
    private let deadline: UInt64
    private var replicas: ReplicaSet
    private let context: OperationContext
    private var completion: ((Coordinator.ChangeAnswer) -> Void)?
    /// The versions that this operation has sent to replicas, except those that certainly never take effect.
    private var sent: [Attempt]
    /// The highest version that the operation has seen. Each version that it makes is above this one.
    private var highest: Version
    private var startsOver = 0
    private var rounds = 0
    private var read: StrongRead?
    private var fenceRound: FenceRound?
    private var round: WriteRound?
    /// Whether this conditional write is pausing before it begins anew, because another coordinator writes the same
    /// key.
    private var isPausing = false
    /// The approximate size of the value to be written, in bytes, which counts against each replica's limit for
    /// unanswered writes.
    private var valueBytes = 0
    /// The write's share of each replica's limit for the bytes of unanswered writes; nil while the operation reads, and
    /// once the write is sent.
    private var room: WriteRoom?
    /// Whether it is this operation's turn to change the item, while others wait. If so, it lets the next one begin
    /// when it ends.
    private var holdsKey = false

    /// Prepares a conditional write, or a rewrite of a key's newest item that decides an unfinished write. `sent` is an
    /// unconditional write that was sent to replicas before, and that too few have acknowledged; nil if there is none.
    /// The caller must end the operation at the deadline in `limits`.
    init(
        _ goal: Goal, _ replicas: ReplicaSet, _ context: OperationContext, sent: StoredItem? = nil,
        within limits: Limits, completion: @escaping (Coordinator.ChangeAnswer) -> Void
    ) {
        self.goal = goal
        earlier = EarlierRequest(goal.change, context.services.time)
        self.replicas = replicas
        self.context = context
        self.sent = sent.map { [Attempt(version: $0.version, result: $0)] } ?? []
        highest = limits.floor
        deadline = limits.deadline
        self.completion = completion
    }

    var isFinished: Bool { completion == nil }

    func start() {
        guard goal.kind != .settle else { return fence(knowing: nil) }
        if !context.services.keyQueue.enter(self, at: replicas.place) { fail(.contended) }
    }

    /// Begins the operation when its turn in the queue of its key has come. No other operation in that queue changes
    /// the item meanwhile.
    func begin() {
        holdsKey = true
        look()
    }

    func hedge() { read?.hedge() }

    /// Whether a write of this operation may still take effect, if the operation fails now.
    var outcome: Unavailable.Outcome { sent.isEmpty ? .notApplied : .unknown }

    /// Gives up the operation without reporting a result, because its caller no longer needs one.
    func cancel() {
        completion = nil
        end()
    }

    /// Begins the conditional write again with the replicas that the item has now, because the members of the cluster
    /// have changed. The fence of the previous replicas, their promise to refuse older writes, does not count any more.
    /// If the result was sent to them already, it has perhaps taken effect; the operation reads the item again, and
    /// finds that out from its list of recent changes.
    ///
    /// [Otherwise: the previous replicas have granted a fence. A new one has not, and acknowledges an older write. The
    /// conditional write is sent to the new replicas, too, and hides the older write, without which it was computed.]
    func membersChanged() {
        replicas = ReplicaSet(table: replicas.table, key: replicas.key, in: context.roster)
        cancelRounds()
        if goal.kind == .settle { fence(knowing: nil) } else if holdsKey { look() }
    }

    private func cancelRounds() {
        isPausing = false
        read.take()?.cancel()
        fenceRound.take()?.cancel()
        round?.cancel()
        room.take()?.leaveAll()
    }

    private func end() {
        cancelRounds()
        if holdsKey {
            holdsKey = false
            context.services.keyQueue.leave(replicas.place)
        }
    }

    /// Ends the operation if its deadline has passed, and returns whether it has. The operation must not run longer: a
    /// replica that loses its disk also loses its promises to refuse older writes, and its recovery waits only until
    /// the operations that rely on them must have timed out.
    private func endIfLate() -> Bool {
        guard context.scheduler.isPast(deadline) else { return false }
        expire(afterMilliseconds: context.scheduler.timeoutMilliseconds)
        return true
    }

    /// Ends a conditional write whose time is over. If other writes of the key have made it begin anew, the error names
    /// that as the reason.
    func expire(afterMilliseconds timeout: UInt64) {
        fail(startsOver > 0 ? .contended : .timedOut(afterMilliseconds: timeout))
    }

    private func finish(_ answer: Coordinator.ChangeAnswer) {
        guard let completion = completion.take() else { return }
        if goal.kind == .change, rounds > 0 { context.observer.noted(.fencing(.ended(rounds: rounds))) }
        end()
        completion(answer)
    }

    private func fail(_ reason: Unavailable.Reason) { finish(failure(reason)) }

    private func failure(_ reason: Unavailable.Reason) -> Coordinator.ChangeAnswer {
        .unavailable(
            Unavailable(
                reason: reason, acks: round?.acks ?? 0, required: replicas.size(of: .write), outcome: outcome))
    }
}

// The first round of a conditional write: reads the item.
extension FencedWrite {
    private func look() {
        guard !isFinished else { return }
        isPausing = false
        let read = StrongRead(replicas, context, settles: false, deadline: deadline) { [self] in looked($0) }
        self.read = read
        rounds += 1
        read.start()
    }

    private func looked(_ outcome: StrongRead.Outcome) {
        guard !isFinished else { return }
        read = nil
        switch outcome {
        case .item(let item): consider(item)
        case .undecided(let version):
            highest = max(highest, version)
            fence(knowing: nil)
        case .noTable: finish(.noTable)
        case .unavailable(let unavailable): fail(unavailable.reason)
        }
    }

    /// Continues the conditional write after its first step, a strong read of the item. The read shows whether an
    /// earlier attempt of the same write has taken effect, or whether the change is still to be made.
    private func consider(_ item: StoredItem?) {
        highest = max(highest, item?.version ?? .zero)
        switch fate(in: item, isFenced: false) {
        case .effective(let version): return finish(.written(result(of: version)))
        case .unknowable: return fail(.contended)
        case .open: return fence(knowing: item)
        // W replicas hold the item that was read, so every later item is computed from it or from a newer one. The
        // writes that this operation has sent before can never take effect any more.
        case .ineffective: sent = []
        }
        if let answer = earlierRequest(in: item) { return finish(answer) }
        guard decide(on: item) != .nothing else { return finish(.unchanged(item?.live)) }
        fence(knowing: item)
    }

    private func fate(in item: StoredItem?, isFenced: Bool) -> WriteFate {
        let fate = WriteFate(of: sent.map(\.version), in: item, isPlain: goal.kind == .plain, isFenced: isFenced)
        if !sent.isEmpty, let conclusion = fate.conclusion {
            context.observer.noted(.fencing(.concluded(conclusion)))
            context.note(.concluded(conclusion))
        }
        return fate
    }

    private func result(of version: Version) -> StoredItem {
        guard let attempt = sent.first(where: { $0.version == version }) else {
            preconditionFailure("a version took effect that the operation has not sent")
        }
        return attempt.result
    }

    private func decide(on item: StoredItem?) -> ItemChange.Decision {
        let decision = goal.change.decide(item?.live)
        if case .put(let value) = decision { valueBytes = value.count }
        context.note(.evaluated(writes: decision != .nothing))
        return decision
    }

    /// Returns the answer to the client if its change must not be made: the item's list of recent changes shows that
    /// the request, or another one with the same idempotency key, took effect before, or does not reach back far enough
    /// to tell. Nil if the change is still to be made.
    private func earlierRequest(in item: StoredItem?) -> Coordinator.ChangeAnswer? {
        guard goal.kind == .change, !PlantedFault.repeatedRequestExecuted.isPlanted else { return nil }
        return switch earlier.find(in: item) {
        case .none: nil
        case .effective(let version): .repeated(version, current: item?.live)
        case .otherRequest: .otherRequest
        case .forgotten: failure(.contended)
        }
    }
}

// The second round of a conditional write: asks the replicas to refuse older writes of the key (a fence).
extension FencedWrite {
    /// Asks the replicas to refuse older writes of the key, once admission control has room for the write that follows.
    /// `item` is the item that the operation has read; nil if there is none, or if the operation has not read it.
    private func fence(knowing item: StoredItem?) {
        // Fences (promises to refuse older writes) are used only when the program versions of all members support
        // conditional writes. Before that, no item depends on an earlier one, and a strong read is enough to decide
        // whether a write took effect.
        if let problem = context.services.fenceSupport.problem { return fail(.notReady(problem.text)) }
        // Rewriting an item to decide an unfinished write is a repair, which bypasses admission control.
        guard goal.kind != .settle else { return sendFence(knowing: item) }
        let bytes = CoordinatorLimits.writeOverheadBytes + replicas.key.bytes.count + valueBytes
        let room = WriteRoom(bytes, replicas, quorum: .write, context.services.admission)
        self.room = room
        room.request { [self] isGranted in
            if isGranted { sendFence(knowing: item) } else { fail(.overloaded) }
        }
    }

    private func sendFence(knowing item: StoredItem?) {
        let version = PlantedFault.ballotUsedTwice.isPlanted
            ? Version(clock: HybridTimestamp(rawValue: highest.clock.rawValue + 1), writeID: 1)
            : context.services.stamper.stamp(above: highest.clock)
        highest = version
        let request = FenceRequest(version, known: item?.version, settles: goal.kind == .settle)
        let round = FenceRound(replicas, context, request, known: item) { [self] in fenced($0, under: version) }
        fenceRound = round
        rounds += 1
        round.start()
    }

    private func fenced(_ outcome: FenceRound.Outcome, under version: Version) {
        guard !isFinished, !endIfLate() else { return }
        switch outcome {
        case .granted(let base): write(version, replacing: base)
        case .fenced(let other):
            highest = max(highest, other)
            startOver(after: version)
        case .tableDeleted: finish(.noTable)
        case .short(let last): fail(replicas.tooFewReplicas(last))
        }
    }

    /// Begins anew after a pause, because another coordinator writes the key, too. The pauses grow and differ between
    /// coordinators, so that one of them finds the time for all its rounds. While a write of this operation may still
    /// take effect, they stay short: the item lists only its last few writes, and the operation learns from that list
    /// whether its own took effect.
    private func startOver(after version: Version) {
        room.take()?.leaveAll()
        guard goal.kind != .settle else { return fail(.contended) }
        context.note(.fenced(by: highest))
        startsOver += 1
        let doublings = sent.isEmpty ? min(startsOver, FenceLimits.doublings) : 0
        let longest = FenceLimits.pauseMilliseconds << UInt64(doublings)
        let jitter = (version.writeID &* 0x9E37_79B9_7F4A_7C15) >> 32
        isPausing = true
        context.scheduler.resume(afterMilliseconds: 1 + jitter % longest) { [self] in
            if isPausing { look() }
        }
    }
}

// The third round of a conditional write: writes the result.
extension FencedWrite {
    /// Writes the result of the change. `base` is the item that it replaces; nil if there is none.
    private func write(_ version: Version, replacing base: StoredItem?) {
        context.note(.base(base?.version))
        let copy = copy(of: base, as: version)
        switch fate(in: base, isFenced: true) {
        case .effective(let earlier):
            let result = base?.version == earlier ? copy : result(of: earlier)
            sent.append(Attempt(version: version, result: result))
            return send(copy, answering: .written(result))
        case .unknowable: return send(copy, answering: failure(.contended))
        case .ineffective, .open: if PlantedFault.attemptsForgotten.isPlanted { sent = [] }
        }
        if let answer = earlierRequest(in: base) { return send(copy, answering: answer) }
        let decision = decide(on: base)
        guard decision != .nothing else { return send(copy, answering: .unchanged(copy.live)) }
        let value = if case .put(let value) = decision { value } else { [] as [UInt8] }
        let step = Lineage.Step(version: version, identity: goal.change.identity)
        let item = StoredItem(
            version: version, isTombstone: decision == .delete, value: value, lineage: Lineage(adding: step, to: base))
        sent.append(Attempt(version: version, result: item))
        send(item, answering: .written(item))
    }

    /// Returns the item that decides an unfinished write of a key: the present item under a new version, or a tombstone
    /// if there is none. Writing it ends the replicas' wait for the unfinished write, and makes sure that W replicas
    /// hold the item.
    private func copy(of base: StoredItem?, as version: Version) -> StoredItem {
        let step = Lineage.Step(version: version, identity: .rewrite)
        return StoredItem(
            version: version, isTombstone: base?.isTombstone ?? true, value: base?.value ?? [],
            lineage: Lineage(adding: step, to: base))
    }

    private func send(_ item: StoredItem, answering answer: Coordinator.ChangeAnswer) {
        let round = WriteRound(
            replicas, context, item: item, .init(quorum: .write, room: room.take())
        ) { [self] outcome in
            guard !isFinished, !endIfLate() else { return }
            switch outcome {
            case .acknowledged: finish(answer)
            case .overtaken(let version):
                if self.round?.mayTakeEffect == false { sent.removeAll { $0.version == item.version } }
                highest = max(highest, version)
                startOver(after: item.version)
            case .tableDeleted: finish(.noTable)
            case .short(let last): fail(replicas.tooFewReplicas(last))
            }
        }
        self.round = round
        rounds += 1
        round.start()
    }
}

extension StoredItem {
    /// The item itself; nil if it is a tombstone, because clients see a deleted item as missing.
    package var live: StoredItem? { isTombstone ? nil : self }
}
