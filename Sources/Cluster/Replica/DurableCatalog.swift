/// The table catalog of this node, kept in memory and on disk. The state of a table enters it only once it is durable.
final class DurableCatalog {
    private(set) var catalog: Catalog
    /// The names of all tables, deleted ones included, ordered by the time at which this node last stored a change of
    /// the table, so that heartbeats can carry the latest changes first. A table that has changed more than once is
    /// perhaps listed more than once.
    private(set) var changes: [TableName]
    private let store: any ReplicaStore
    private let observer: any ClusterObserver
    private var isForgetting = false
    /// How long the store had been open, in all runs together, when this process began. The catalog counts the age of
    /// table deletions in periods of this uptime. If a crash or a new disk has set the uptime back to before the stored
    /// beginning of the present period, the period counts from this value instead.
    private let uptimeAtStart: UInt64
    /// The tables that accept no writes for a moment, because a client deletes them if they are empty, and the uptime
    /// of the store until which each is sealed.
    private var seals: [TableID: UInt64] = [:]

    init(_ catalog: Catalog, store: any ReplicaStore, observer: any ClusterObserver) {
        self.catalog = catalog
        changes = catalog.allStates.map(\.name)
        self.store = store
        self.observer = observer
        uptimeAtStart = store.uptimeMilliseconds
    }

    /// Stores the state of a table durably, unless the catalog already has the same or a newer one.
    func adopt(_ state: TableState, completion: @escaping (PeerAnswer) -> Void) {
        switch catalog.mergeResult(of: state) {
        case .known: return completion(.stored)
        case .collides(let other):
            return completion(.refused("table \(state.name) has the same internal id as \(other)"))
        case .newer: break
        }
        store.submit(state) { [self] result in
            let answer = PeerAnswer(result)
            if answer == .stored { merge(state) }
            completion(answer)
        }
    }

    /// Adds the state of a table to the catalog in memory. The state must be durable already, for example one that was
    /// found when the store was reopened.
    func merge(_ state: TableState) {
        guard catalog.merge(state) else { return }
        changes.append(state.name)
        // The list `changes`, from which heartbeats take the latest changes of tables, has one entry for each change.
        // When it is twice as long as the number of tables, only the latest entry of each table is kept. This is needed
        // so rarely that the average change stays cheap.
        if changes.count > 2 * catalog.nameCount + 64 { removeRepeatedChanges() }
        observer.tableChanged(state)
    }

    private func removeRepeatedChanges() {
        var seen: Set<TableName> = []
        changes = changes.reversed().filter { seen.insert($0).inserted && catalog.state(of: $0) != nil }.reversed()
    }
}

// Forgetting deleted tables.
extension DurableCatalog {
    /// Begins the next period if the present one has ended. The catalog counts the age of deleted tables in these
    /// periods, and tells the other members of each new one. Called only on the first member of the cluster record.
    func advance(nowMilliseconds: UInt64) {
        let next = catalog.nextPeriod(
            nowMilliseconds: nowMilliseconds, uptime: store.uptimeMilliseconds, uptimeAtStart: uptimeAtStart)
        if let next { adopt(next) { _ in } }
    }

    /// Removes the names of tables that were deleted long ago, on the disk and in memory. Requires: no member still
    /// counts such a table as existing.
    func forgetOldDeletions() {
        guard catalog.oldDeletionCount > 0, !isForgetting else { return }
        isForgetting = true
        let deletions = catalog.oldDeletions
        store.submit(forgetting: deletions) { [self] result in
            isForgetting = false
            guard result == .committed else { return }
            catalog.forget(deletions)
            removeRepeatedChanges()
        }
    }
}

// Seals a table that a client deletes if it is empty, so that no write arrives between the check and the deletion.
extension DurableCatalog {
    /// Refuses writes of a table for as long as its deletion may take. If the table still exists then, its deletion has
    /// failed, and it accepts writes again.
    func seal(_ table: TableID) {
        let now = store.uptimeMilliseconds
        seals = seals.filter { $0.value > now }
        seals[table] = now + CoordinatorLimits.sealMilliseconds
    }

    func unseal(_ table: TableID) { seals[table] = nil }

    func isSealed(_ table: TableID) -> Bool {
        guard !seals.isEmpty, let end = seals[table], !PlantedFault.sealIgnored.isPlanted else { return false }
        return store.uptimeMilliseconds < end
    }
}

extension PeerAnswer {
    /// Refuses a write to a table that is being deleted because it was empty. The client can try again.
    static let sealed = refused("the table was empty and is being deleted; try again")

    init(_ result: WriteResult) {
        switch result {
        case .committed: self = .stored
        case .superseded(let version): self = .superseded(by: version)
        case .expired: self = .expired
        case .overtaken(let version): self = .overtaken(by: version)
        case .fenced(let version): self = .fenced(by: version)
        case .tableDeleted: self = .tableDeleted
        case .refused(.queueFull): self = .overloaded
        case .refused(.diskFull):
            self = .refused("the disk is nearly full; delete items, drop tables or remove other files")
        case .refused(.inputOutput(let message)): self = .refused("the disk failed: \(message)")
        case .refused(.damaged): self = .refused("what it stores of this key is damaged; its log names the file")
        case .refused(.hintBudget): self = .refused("the hint budget is used up")
        case .refused(.closing): self = .refused("the node is shutting down")
        case .failed(let message): self = .failed("the disk failed: \(message)")
        }
    }

    init(_ error: StoreError) {
        switch error {
        case .overloaded: self = .overloaded
        case .tableDeleted: self = .tableDeleted
        // The client learns only that the data is damaged. The text log of the replica names the damaged file, for
        // operators.
        case .damaged: self = .failed("what it stores of this is damaged; its log names the file")
        case .inputOutput, .closed: self = .failed(error.description)
        }
    }
}
