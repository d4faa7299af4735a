/// Applies the changes of a group one after the other, and so computes the one row that stores them all. Each result
/// has a version of its own. No other version lies between these, so the replicas see a single conditional write.
struct SharedWrite {
    /// A decision that was already made on the item which the write replaces.
    typealias Prepared = (change: PendingChange, decision: ItemChange.Decision)

    /// Nil if no change has anything to write.
    private(set) var item: StoredItem?
    /// None of these holds before the write has taken effect. [Otherwise: a lock is refused because of a change that
    /// is never stored.] The changes that did not fit are missing.
    private(set) var answers: [(change: PendingChange, answer: Coordinator.ChangeAnswer)] = []
    private let base: StoredItem?
    private let group: ChangeGroup
    private var version: Version
    private var computedBytes: Int = 0

    /// Requires: `version` comes from `VersionStamper.stampShared`.
    init(of group: ChangeGroup, on base: StoredItem?, from version: Version, in table: TableState, _ first: Prepared?) {
        (self.group, self.base, self.version) = (group, base, version)
        for change in group.changes where hasRoom {
            // A change of a large item decides on a worker, and so waits for the next write.
            guard answers.isEmpty || change.isReady(for: item ?? base) else { break }
            answers.append((change, apply(change, first?.change === change ? first?.decision : nil, in: table)))
        }
    }

    private var time: ClusterTime { group.context.services.time }

    /// A result that is due at once counts as absent only after it is stored and read again.
    private var hasRoom: Bool {
        guard let item else { return true }
        return computedBytes < FenceLimits.sharedBytes && !time.isDue(item.expiry)
            && item.lineage?.steps.count ?? 0 < Lineage.capacity - Lineage.maximumSteps
    }

    private mutating func apply(_ change: PendingChange, _ prepared: ItemChange.Decision?, in table: TableState)
        -> Coordinator.ChangeAnswer
    {
        if let answer = change.conclusion(from: base, isFenced: true) ?? earlierRequest(of: change) { return answer }
        if change.goal.kind == .change, let base, time.current(base) == nil { return change.failure(.uncertainTime) }
        let present = item ?? base
        let decision = prepared ?? change.decide(on: PlantedFault.changesShareBase.isPlanted ? base : present)
        guard decision != .nothing else {
            if PlantedFault.refusalBeforeWrite.isPlanted, item != nil { change.finish(.unchanged(present)) }
            return .unchanged(present)
        }
        if change.mustAwaitOutbox(of: present) { return change.failure(.streamBehind) }
        let result = change.goal.change.result(of: decision, as: version, on: present, in: table, group.receipts, time)
        guard let result else { return change.failure(.uncertainTime) }
        (item, version) = (result, version.nextShared)
        computedBytes += result.payloadBytes - (present?.outbox?.bytes ?? 0)
        return .written(result, replaced: present?.live)
    }

    /// A request may repeat a change of this write, or one that these changes have pushed out of the lineage.
    private func earlierRequest(of change: PendingChange) -> Coordinator.ChangeAnswer? {
        let isTwin = item?.lineage?.steps.contains { $0.identity.hash == change.goal.change.identity.hash } ?? false
        if PlantedFault.displacedRequestExecuted.isPlanted { return change.earlierRequest(in: item ?? base) }
        return change.earlierRequest(in: isTwin && !PlantedFault.twinExecuted.isPlanted ? item : base)
    }

    /// Returns the row to send, and notes it as an attempt of its changes. If none has anything to write, it is `base`
    /// with a new version: that ends the fence, and keeps older writes on single replicas from taking effect later.
    mutating func beginAttempt() -> StoredItem {
        let row = item ?? copy
        for (index, (change, answer)) in answers.enumerated() {
            if case .written = answer { change.sent.append(.init(version: row.version, answer: answer)) }
            if case .unchanged = answer, item == nil { answers[index].answer = .unchanged(row) }
            if answers.count > 1 { change.context.note(.shared(write: row.version)) }
        }
        return row
    }

    private var copy: StoredItem {
        let step = Lineage.Step(version: version, identity: .rewrite)
        return StoredItem(
            rewriting: base, as: version, Lineage(adding: step, to: base, keeping: group.receipts.isMissing),
            intent: PlantedFault.copyDropsIntent.isPlanted ? nil : base?.intent)
    }
}
