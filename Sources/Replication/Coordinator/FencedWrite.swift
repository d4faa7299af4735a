/// A conditional write: an atomic read-modify-write of one item. It takes three rounds.
///
/// 1. A strong read. If the change has nothing to write, the operation ends here.
/// 2. A fence: the coordinator picks a version above all that it has seen, and the replicas promise to refuse older
///    writes. The result is computed from the newest item that these replicas hold.
/// 3. The write of the result under that version. It takes effect when W replicas have stored it. Replicas refuse it if
///    another coordinator has made a newer fence meanwhile. The operation then starts over, and first checks in the
///    item's list of recent changes whether the refused write took effect after all.
///
/// This is CASPaxos (Rystsov, 2018), with each item as a register. An unconditional write is an accept that may skip
/// the prepare, because it depends on no earlier value. The same three rounds also decide the outcome of an
/// unconditional write that replicas refused for a newer one, and of a write that reached only some replicas.
///
/// A refused write can still take effect: if a single replica has stored it, another coordinator may compute the next
/// item from it. So the operation keeps every version that it has sent. [Otherwise: a put of 0 reaches one replica, is
/// refused by the others, and is retried under a new version. An increment reads the first 0 and stores 1. The retry is
/// refused, too. The put overlooks that its first attempt took effect, writes 0 again, and undoes the increment.]
final class FencedWrite: QueuedChange {
    /// An earlier attempt of this write, which sent the item to the replicas under `version`. The attempt did not reach
    /// a quorum, but may still take effect.
    private struct Attempt {
        let version: Version
        /// The item to return to the client if this write attempt succeeds. Usually it is the item sent to the
        /// replicas. But an earlier attempt may have stored X, which another write then replaced with Y. In that case
        /// this attempt sends Y again, and the client gets X.
        let result: StoredItem
        /// The item from which `result` was computed. [With the base of the last attempt: the first has taken effect,
        /// and the client is told that it has replaced its own item.]
        var replaced: StoredItem?

        var answer: Coordinator.ChangeAnswer { .written(result, replaced: replaced) }
    }

    struct Goal {
        enum Kind {
            case change
            /// A plain put or delete, which does not depend on the item that it replaces.
            case plain
            /// A rewrite of the newest item to W replicas, with the same value and a new version. It decides for good
            /// whether an earlier, unfinished write of the key took effect.
            case settle
        }

        let kind: Kind
        let change: ItemChange

        init(_ change: ItemChange) { (kind, self.change) = (.change, change) }

        /// Describes an unconditional write: a put of the value of `item`, or a delete if `item` is a tombstone.
        init(plain item: StoredItem) {
            kind = .plain
            change = ItemChange(identity: .none, lifetime: .until(item.expiry)) { _ in
                item.isTombstone ? .delete : .put(item.value)
            }
        }

        private init(_ kind: Kind) {
            self.kind = kind
            change = ItemChange(identity: .none) { _ in .nothing }
        }

        static var settle: Goal { Goal(.settle) }
    }

    /// The caller's constraints on this write: its deadline, and a version that the written item's version must exceed.
    struct Limits {
        /// The highest version of the key that the caller has seen. All versions that the operation creates are above
        /// it, so that replicas do not refuse them as old.
        let floor: Version
        /// The time at which the operation times out, in milliseconds of the monotonic clock. The caller enforces it.
        let deadline: UInt64
    }

    private let goal: Goal
    private let earlier: EarlierRequest
    private let receipts: Receipts
    private let deadline: UInt64
    private var replicas: ReplicaSet
    private let context: OperationContext
    private var completion: ((Coordinator.ChangeAnswer) -> Void)?
    /// This operation's attempts so far to write the item, each with its own version. An attempt that missed its quorum
    /// may still become visible to readers, so it stays in the list until that is ruled out.
    private var sent: [Attempt]
    /// The highest version of the key that this operation has seen. Each attempt to write uses a higher version.
    private var highest: Version
    private var startsOver = 0
    /// Whether other writes of the key have made this one begin anew so shortly before its deadline that they, and not
    /// slow replicas, are to blame if it does not finish.
    private var isDisplacedLate = false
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
    /// The bytes reserved for this write with admission control, which limits the bytes in flight to each replica. Nil
    /// before the reservation is requested, and after it is handed to the `WriteRound` that sends the write.
    private var room: WriteRoom?
    /// Whether this operation is at the head of the queue of operations that change the same item. If so, it must start
    /// the next operation in the queue when it ends.
    private var holdsKey = false

    /// Creates the operation without starting it. `goal` describes what to write, such as a conditional change. If the
    /// operation retries an unconditional write that too few replicas acknowledged, `sent` is that write; otherwise it
    /// is nil. The caller must end the operation at the deadline in `limits`.
    init(
        _ goal: Goal, _ replicas: ReplicaSet, _ context: OperationContext, sent: StoredItem? = nil,
        within limits: Limits, completion: @escaping (Coordinator.ChangeAnswer) -> Void
    ) {
        self.goal = goal
        earlier = EarlierRequest(goal.change, context.services.time)
        receipts = Receipts(for: goal.change.identity, at: replicas.place, context)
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

    /// Begins this write by reading the item. A node queues its conditional writes of the same key and runs one at a
    /// time; this method is called when the earlier ones have ended.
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

    /// Restarts the conditional write on the item's new replicas after a membership change. If the new value was
    /// already sent to replicas, the write history stored with the item shows whether it took effect.
    ///
    /// The previous replicas had promised to refuse older writes of the item. These promises must be requested again.
    /// [Otherwise: a new replica, which has promised nothing, acknowledges an older write. The conditional write was
    /// computed without that write, and overwrites it.]
    func membersChanged() {
        replicas = ReplicaSet(table: replicas.table, key: replicas.key, in: context.roster)
        cancelRounds()
        if goal.kind == .settle { fence(knowing: nil) } else if holdsKey { look() }
    }

    private func cancelRounds() {
        isPausing = false
        read.take()?.cancel()
        receipts.cancel()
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

    /// Ends a conditional write whose time is over. If other writes of the key have used up that time, the error names
    /// them as the reason.
    func expire(afterMilliseconds timeout: UInt64) {
        fail(isDisplacedLate ? .contended : .timedOut(afterMilliseconds: timeout))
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
        case .effective(let version): return finish(attempt(version).answer)
        case .unknowable: return fail(.contended)
        case .open: return fence(knowing: item)
        // The item just read is newer than all earlier attempts of this write, and was not computed from any of them. W
        // replicas hold it, so later writes build on it. The earlier attempts can therefore never take effect.
        case .ineffective: sent = []
        }
        receipts.search(before: item) { [self] in if mayGoOn(after: $0) { evaluate(on: item) } }
    }

    private func evaluate(on item: StoredItem?) {
        if let answer = earlierRequest(in: item) { return finish(answer) }
        guard decide(on: item) != .nothing else { return finish(.unchanged(item?.live)) }
        receipts.store(of: item) { [self] in if mayGoOn(after: $0) { fence(knowing: item) } }
    }

    private func mayGoOn(after failure: Unavailable.Reason?) -> Bool {
        if let failure { fail(failure) }
        return !isFinished && !endIfLate()
    }

    private func fate(in item: StoredItem?, isFenced: Bool) -> WriteFate {
        let fate = WriteFate(of: sent.map(\.version), in: item, isPlain: goal.kind == .plain, isFenced: isFenced)
        if !sent.isEmpty, let conclusion = fate.conclusion {
            context.observer.noted(.fencing(.concluded(conclusion)))
            context.note(.concluded(conclusion))
        }
        return fate
    }

    private func attempt(_ version: Version) -> Attempt {
        guard let attempt = sent.first(where: { $0.version == version }) else {
            preconditionFailure("a version took effect that the operation has not sent")
        }
        return attempt
    }

    private func decide(on item: StoredItem?) -> ItemChange.Decision {
        let decision = goal.change.decide(item?.live)
        if case .put(let value) = decision { valueBytes = value.count }
        context.note(.evaluated(writes: decision != .nothing))
        return decision
    }

    /// Keeps a retried request from changing the item twice. Searches the recent writes that are listed in `item` for
    /// this request or its idempotency key. Returns the answer for the client if there is a match, or an error answer
    /// if the list does not reach back far enough to tell. Returns nil if the change is still to be made.
    private func earlierRequest(in item: StoredItem?) -> Coordinator.ChangeAnswer? {
        guard goal.kind == .change, !PlantedFault.repeatedRequestExecuted.isPlanted else { return nil }
        return switch earlier.find(in: item, or: receipts.found) {
        case .none: nil
        case .effective(let version): .repeated(version, current: item?.live)
        case .otherRequest: .otherRequest
        case .forgotten: failure(.contended)
        }
    }
}

// The second phase of a conditional write. As in the prepare phase of Paxos, the coordinator asks the replicas to
// refuse all writes of the key that have a lower version than this write.
extension FencedWrite {
    /// Waits until admission control admits this write. Then asks the replicas to refuse older writes of the key from
    /// now on, as in the prepare phase of Paxos. `item` is the key's current item; nil if there is none or it was not
    /// read.
    private func fence(knowing item: StoredItem?) {
        // The next step asks replicas to refuse older writes of the key. It is part of the protocol for conditional
        // writes, so the operation fails here unless all members support that protocol.
        if let problem = context.services.fenceSupport.problem { return fail(.notReady(problem.text)) }
        // A `.settle` operation only rewrites the current item under a new version, so that an interrupted write cannot
        // take effect later. This is a repair, and admission control applies only to client writes.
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
        case .granted(let found):
            // An item that has become due counts as absent. What is written in its place reaches W replicas first.
            let base = found.map { context.services.time.current($0) ?? $0 }
            receipts.search(before: base) { [self] in if mayGoOn(after: $0) { write(version, replacing: base) } }
        case .fenced(let other):
            highest = max(highest, other)
            startOver(after: version)
        case .tableDeleted: finish(.noTable)
        case .short(let last): fail(replicas.tooFewReplicas(last))
        }
    }

    /// Retries the conditional write after a pause, because another coordinator writes the same key. Pauses grow and
    /// have jitter, so that one coordinator can finish undisturbed. Pauses stay short if an earlier attempt has an
    /// unknown outcome. The retry learns that outcome from the list of the last 32 conditional writes stored with the
    /// item, so it must read the list before newer writes push the attempt out.
    private func startOver(after version: Version) {
        room.take()?.leaveAll()
        guard goal.kind != .settle else { return settleAgainOrFail() }
        context.note(.fenced(by: highest))
        startsOver += 1
        let doublings = sent.isEmpty ? min(startsOver, FenceLimits.doublings) : 0
        let longest = FenceLimits.pauseMilliseconds << UInt64(doublings)
        let jitter = (version.writeID &* 0x9E37_79B9_7F4A_7C15) >> 32
        let pause = 1 + jitter % longest
        let needed = pause + context.scheduler.timeoutMilliseconds * FenceLimits.lastAttemptPercent / 100
        isDisplacedLate = context.scheduler.isPast(deadline.subtractingToZero(needed))
        isPausing = true
        context.scheduler.resume(afterMilliseconds: pause) { [self] in
            if isPausing { look() }
        }
    }

    /// Handles a refused attempt to decide an unfinished write. Normally another coordinator is at work on the key, so
    /// this one gives up. But if the refusing version lies in the future, it tries once more with a higher version.
    /// [Otherwise: a coordinator whose clock is a year ahead leaves a promise behind. For a year, every attempt has a
    /// lower version and is refused, and recoveries and changes of the members wait for it.]
    private func settleAgainOrFail() {
        startsOver += 1
        guard startsOver == 1, highest.clock.milliseconds > context.services.time.milliseconds else {
            return fail(.contended)
        }
        fence(knowing: nil)
    }
}

// The last phase of a conditional write, like the accept phase of Paxos: sends the new item to the replicas.
extension FencedWrite {
    /// Computes the item that the conditional write stores, and sends it to the replicas. `base` is the key's current
    /// item; nil if there is none.
    private func write(_ version: Version, replacing base: StoredItem?) {
        context.note(.base(base?.version))
        let copy = copy(of: base, as: version)
        switch fate(in: base, isFenced: true) {
        case .effective(let earlier):
            let result = base?.version == earlier ? copy : attempt(earlier).result
            let replaced = PlantedFault.lastBaseReported.isPlanted ? base?.live : attempt(earlier).replaced
            sent.append(Attempt(version: version, result: result, replaced: replaced))
            return send(copy, answering: .written(result, replaced: replaced))
        case .unknowable: return send(copy, answering: failure(.contended))
        case .ineffective, .open: if PlantedFault.attemptsForgotten.isPlanted { sent = [] }
        }
        if let answer = earlierRequest(in: base) { return send(copy, answering: answer) }
        if goal.kind == .change, let base, context.services.time.current(base) == nil {
            return send(copy, answering: failure(.uncertainTime))
        }
        let decision = decide(on: base)
        guard decision != .nothing else { return send(copy, answering: .unchanged(copy.live)) }
        let (table, time) = (fenceRound?.newerTable ?? replicas.table, context.services.time)
        guard let item = goal.change.result(of: decision, as: version, on: base, in: table, receipts, time) else {
            return send(copy, answering: failure(.uncertainTime))
        }
        sent.append(Attempt(version: version, result: item, replaced: base?.live))
        send(item, answering: .written(item, replaced: base?.live))
    }

    /// Returns the key's current item `base` with a new version, or a tombstone if `base` is nil. Storing this copy on
    /// W replicas ensures that an older write which reached too few replicas cannot take effect later.
    private func copy(of base: StoredItem?, as version: Version) -> StoredItem {
        let step = Lineage.Step(version: version, identity: .rewrite)
        return StoredItem(
            version: version, isTombstone: base?.isTombstone ?? true, value: base?.value ?? [],
            lineage: Lineage(adding: step, to: base, keeping: receipts.isMissing),
            expiry: PlantedFault.copyDropsExpiry.isPlanted ? .never : base?.live?.expiry ?? .never)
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
