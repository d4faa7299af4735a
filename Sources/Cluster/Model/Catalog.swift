/// The state of every table that this node knows, deleted tables included. Deletions are kept for a day or two, so that
/// a message that arrives late cannot bring a deleted table back.
package struct Catalog: Sendable {
    private var states: [TableName: TableState] = [:]
    private var liveByID: [TableID: TableState] = [:]
    let limits: CatalogLimits
    /// The number of deleted tables whose deletion is so old that the catalog may forget it.
    package private(set) var oldDeletionCount = 0

    package init(_ states: [TableState] = [], limits: CatalogLimits = CatalogLimits()) {
        self.limits = limits
        for state in states { merge(state) }
    }

    package enum CreateError: Error, Equatable, Sendable {
        case exists
        /// The table cannot be created, because its id, a hash, equals that of another existing table. The chance is
        /// 2^-64 for each pair of tables.
        case identifierCollision(with: TableName)
        /// The table cannot be created, because the catalog has reached its maximum number of names. The names of
        /// deleted tables count, too.
        case tooManyNames(limit: Int)
        case reservedName
    }

    /// The number of names in the catalog that stand for no table. They carry other facts from member to member, such
    /// as the number of the current period.
    private var reservedCount = 0

    /// The number of names in the catalog, those of deleted tables included.
    package var nameCount: Int { states.count }

    /// Prepares the creation of the table `name`: returns the state of the table that is to be stored. `reported` is
    /// the latest state of the table that other members know, nil if they know none. The catalog itself does not
    /// change: the caller makes the returned state durable first and adds it then.
    package func creating(
        _ name: TableName, after reported: TableState? = nil, maximumNames: Int = .max, nowMilliseconds: UInt64
    ) throws(CreateError) -> TableState {
        if name.isReserved { throw .reservedName }
        let known = latestState(of: name, reported)
        if let known, !known.isDeleted { throw .exists }
        if known == nil, states.count - reservedCount >= maximumNames { throw .tooManyNames(limit: maximumNames) }
        let created = TableState(
            name: name, generation: max((known?.generation ?? 0) + 1, lowestNewGeneration), isDeleted: false,
            createdAtMilliseconds: nowMilliseconds)
        if let other = liveByID[created.id] { throw .identifierCollision(with: other.name) }
        return created
    }

    /// Prepares the deletion of the table `name`: returns the state of the table that is to be stored, or nil when no
    /// such table exists. `reported` is the latest state of the table that other members know, nil if they know none.
    package func deleting(
        _ name: TableName, after reported: TableState? = nil, nowMilliseconds: UInt64
    ) -> TableState? {
        guard let known = latestState(of: name, reported), !known.isDeleted else { return nil }
        return known.deleted(atMilliseconds: periodStartMilliseconds ?? nowMilliseconds)
    }

    private func latestState(of name: TableName, _ reported: TableState?) -> TableState? {
        guard let known = states[name] else { return reported }
        return reported.map { $0.supersedes(known) ? $0 : known } ?? known
    }

    /// Adds the state of a table to the catalog, unless the catalog already has the same or a later state of that
    /// table. Returns whether the catalog changed.
    @discardableResult
    package mutating func merge(_ state: TableState) -> Bool {
        if let known = states[state.name] {
            guard state.supersedes(known) else { return false }
            liveByID[known.id] = nil
            uncount(known)
        } else if state.name.isReserved {
            reservedCount += 1
        }
        states[state.name] = state
        if !state.isDeleted { liveByID[state.id] = state }
        if state.name == Self.periodName { countAll() } else { count(state) }
        return true
    }

    enum MergeResult: Equatable {
        /// The received state of a table is not new: the catalog has the same or a later one.
        case known
        case newer
        /// The received state of a table cannot be added to the catalog, because another existing table has the same
        /// table id.
        case collides(with: TableName)
    }

    /// Compares `state`, the state of a table, with the catalog, which does not change. The result tells whether
    /// `state` is new, already known, or in conflict with another table.
    func mergeResult(of state: TableState) -> MergeResult {
        if let known = states[state.name] {
            if !state.supersedes(known) { return .known }
        } else if isOldDeletion(state) {
            // The deletion is so old that this node has forgotten the table, while another member still reports it. It
            // is not added again.
            return .known
        }
        if !state.isDeleted, let other = liveByID[state.id], other.name != state.name {
            return .collides(with: other.name)
        }
        return .newer
    }

    enum GenerationStatus: Equatable {
        case live
        /// This generation of the table is deleted: its deletion is known, or a later generation of the same name
        /// exists.
        case deleted
        case unknown
    }

    /// Tells whether one generation of a table exists, is deleted, or is unknown to this node. A generation above the
    /// latest one in the catalog is unknown, even if the latest one is deleted.
    func status(of table: TableState) -> GenerationStatus {
        guard let known = states[table.name], known.generation >= table.generation else {
            return table.isDeleted ? .deleted : .unknown
        }
        if PlantedFault.tableGenerationIgnored.isPlanted { return known.isDeleted ? .deleted : .live }
        return known.generation == table.generation && !known.isDeleted ? .live : .deleted
    }

    package func state(of name: TableName) -> TableState? { states[name] }

    /// The states of all tables in name order, to be sent to other members.
    package var allStates: [TableState] { states.values.sorted { $0.name < $1.name } }

    /// A digest of all table states, except old deletions, that does not depend on their order. Two members with equal
    /// digests have the same tables, and know the same deletions that are not old.
    package private(set) var digest: UInt64 = 0

    package func live(_ name: TableName) -> TableState? {
        states[name].flatMap { $0.isDeleted ? nil : $0 }
    }

    package func live(_ id: TableID) -> TableState? { liveByID[id] }

    package var liveIDs: Set<TableID> { Set(liveByID.keys) }

    /// The tables that exist, in name order.
    package var liveTables: [TableState] {
        liveByID.values.sorted { $0.name < $1.name }
    }
}

// Forgetting deleted tables. The catalog counts their age in periods of equal length. The current period is in the
// catalog itself: it is stored as the generation (the number that tells tables of one name apart) of a deleted table
// with a reserved name. So members with equal catalogs take the same deletions for old. The first member of the cluster
// record begins each period, when its store was open for long enough since the last one; no clock that can be set has a
// part in it. [Suppose that clocks decided. Most of them are a year ahead for an hour, and so is the current period
// from then on. When the clocks are right again, a table is deleted. Its deletion counts as a year old and is forgotten
// at once, and a late write brings the table back.]
//
// An old deletion is forgotten when no member has the table any more, which their digests show. From then on the name
// is unknown, as if it had never been used, with one difference: a new table gets a generation above that of every
// forgotten one. [A name is forgotten on A and not yet on B. A table with this name is created. If its generation were
// 1, B's older deletion would delete it on all members.]
extension Catalog {
    private static let periodName = TableName(reserved: "period")
    /// The lowest generation (the number that tells tables of one name apart) of a table whose name the catalog may
    /// forget after the table is deleted. Tables with lower generations were created before any table was deleted, or
    /// by an earlier version of the program. Their names are kept forever, because nodes of that version include them
    /// in their digests.
    private static let lowestForgottenGeneration: UInt64 = 1 << 16

    /// The number of the current period (the unit of time in which the age of table deletions is counted), as the first
    /// member has announced it in the catalog. 0 before the first period, which begins after a table was deleted.
    private var period: UInt64 { states[Self.periodName]?.generation ?? 0 }

    /// The time that is recorded for a table that is deleted now: the number of the current period times its length.
    /// The catalog counts the age of deletions in such periods. Nil until the first period has begun.
    private var periodStartMilliseconds: UInt64? {
        guard period > 0, !PlantedFault.periodsByClock.isPlanted else { return nil }
        return min(period, WireLimits.wallMilliseconds / limits.periodMilliseconds) * limits.periodMilliseconds
    }

    /// The catalog entry by which the first member begins the next period, the unit of time in which the age of table
    /// deletions is counted. Nil while the current period lasts, and until a table is deleted. `uptime` is how long the
    /// store of this node has been open in all its runs, and `uptimeAtStart` is its value when this process began.
    /// `nowMilliseconds`, by cluster time, decides only the number of the first period.
    ///
    /// The entry also records the uptime at which its period began. If the uptime is lower now, the store was replaced,
    /// or has lost its latest uptime in a crash. Then the period counts as begun when this process started.
    func nextPeriod(nowMilliseconds: UInt64, uptime: UInt64, uptimeAtStart: UInt64) -> TableState? {
        guard states.count > liveByID.count else { return nil }
        var next = max(nowMilliseconds / limits.periodMilliseconds, Self.lowestForgottenGeneration)
        if PlantedFault.periodsByClock.isPlanted {
            guard next > period else { return nil }
        } else if let current = states[Self.periodName] {
            let began = current.createdAtMilliseconds <= uptime ? current.createdAtMilliseconds : uptimeAtStart
            guard uptime >= began + limits.periodMilliseconds, period < WireLimits.generation else { return nil }
            next = period + 1
        }
        return TableState(name: Self.periodName, generation: next, isDeleted: true, createdAtMilliseconds: uptime)
    }

    /// The lowest generation (the number that tells tables of one name apart) for a name that is not in the catalog:
    /// above those of all forgotten tables. It follows the catalog's count of time periods, but only in large steps.
    /// [Otherwise: two members create one table at the same time, and only one of them knows that a new period has
    /// begun. They choose different generations, and so create different tables.]
    private var lowestNewGeneration: UInt64 {
        if PlantedFault.nameForgottenWithoutFloor.isPlanted, period > 0 { return Self.lowestForgottenGeneration }
        return period - period % max(limits.periodsKept / 2, 1)
    }

    /// Whether the table was created so long ago that its deletion, if there was one, may have been forgotten.
    func isOld(_ table: TableState) -> Bool {
        table.generation >= Self.lowestForgottenGeneration && table.generation + limits.periodsKept <= period
    }

    private func isOldDeletion(_ state: TableState) -> Bool {
        state.isDeleted && isOld(state) && !state.name.isReserved
            && state.createdAtMilliseconds / limits.periodMilliseconds + limits.periodsKept <= period
    }

    /// Whether this node may have forgotten that the table was deleted: the table is old, and its name is not in the
    /// catalog.
    func mayHaveForgotten(_ table: TableState) -> Bool {
        states[table.name] == nil && !table.isDeleted && isOld(table)
    }

    /// Deleted tables that the catalog may forget, up to the number that is forgotten at once.
    var oldDeletions: [TableState] {
        Array(states.values.lazy.filter(isOldDeletion).prefix(limits.namesForgottenAtOnce))
    }

    /// Removes deletions from the catalog, except those that were replaced by a later state of the table meanwhile.
    package mutating func forget(_ deletions: [TableState]) {
        for state in deletions where state.isDeleted && states[state.name] == state {
            states[state.name] = nil
            uncount(state)
        }
    }

    private mutating func count(_ state: TableState) {
        if isOldDeletion(state) { oldDeletionCount += 1 } else { digest ^= state.digest }
    }

    private mutating func uncount(_ state: TableState) {
        if isOldDeletion(state) { oldDeletionCount -= 1 } else { digest ^= state.digest }
    }

    private mutating func countAll() {
        (digest, oldDeletionCount) = (0, 0)
        for state in states.values { count(state) }
    }
}
