internal import Backups
internal import Cluster

/// Tables in memory that stand for a cluster of one, so that an archive gets weeks of points in seconds.
final class PlainCluster: PointSnapshot {
    /// A copy of this value stands for one of the node's directory.
    struct Disk {
        fileprivate var items: [TableID: [ItemKey: StoredItem]] = [:]
        fileprivate var log: SimulatedLog = SimulatedLog(at: 1)
    }

    var nowMilliseconds: UInt64 = 1_800_000_000_000
    var isTimeConfirmed: Bool = true
    var id: ClusterID = ClusterID(high: 1, low: 1)
    var store: StoreID = StoreID(high: 1, low: 1)
    /// While this is false, the log misses all changes, and nothing shows that.
    var isLogging: Bool = true
    /// The number of keys that points have asked for, or have got in pages.
    private(set) var readKeys: Int = 0
    private(set) var disk: Disk = Disk()
    private var states: [TableState] = []
    private var writes: UInt64 = 0
    private var generation: UInt64 = 0

    private var items: [TableID: [ItemKey: StoredItem]] { disk.items }

    func restart(from directory: Disk) {
        disk = directory
        disk.log.isAsOpened = true
    }

    /// Replaces a table of that name.
    func create(_ name: String) {
        guard let table = TableName(stored: Array(name.utf8)) else { preconditionFailure("\(name) is no name") }
        drop(name)
        generation += 1
        states.append(TableState(name: table, generation: generation, isDeleted: false, createdAtMilliseconds: 0))
        states.sort { $0.name < $1.name }
    }

    func drop(_ name: String) { states.removeAll { $0.name.description == name } }

    func setTTL(of name: String, seconds: UInt32) {
        guard let index = states.firstIndex(where: { $0.name.description == name }) else { return }
        states[index].options = TableOptions([.ttl(seconds: seconds)], version: nextVersion)
    }

    private var nextVersion: Version {
        Version(clock: HybridTimestamp(rawValue: writes + 1), writeID: 2)
    }

    /// Deletes the item if `value` is nil. Does nothing if there is no such table.
    func set(_ key: Int, to value: Int?, in name: String) {
        guard let table = states.first(where: { $0.name.description == name })?.id else { return }
        let place = RowPlace(table: table, key: ItemKey(stored: Array("k\(key)".utf8)))
        let item = value.map { StoredItem(version: nextVersion, isTombstone: false, value: Array("\($0)".utf8)) }
        disk.items[table, default: [:]][place.key] = item
        writes += 1
        if isLogging { disk.log.append(.row(place), at: nowMilliseconds * 1_000, keeping: TableOptions().retention) }
    }

    var content: SavedContent {
        var content = SavedContent()
        for state in states { content.add(entries(of: state), to: state) }
        return content
    }

    private func entries(of state: TableState) -> [Page.Entry] {
        (items[state.id] ?? [:]).sorted { $0.key < $1.key }.map { Page.Entry(key: $0.key, item: $0.value) }
    }

    var outline: SnapshotOutline {
        guard let quorums = try? Quorums(replicas: 1, members: 1, read: 1, write: 1) else {
            preconditionFailure("N = 1")
        }
        let record = ClusterRecord(
            clusterID: id, epoch: 1, members: [.init(nodeID: "node", storeID: store)], quorums: quorums, partitions: 1,
            gcGraceMilliseconds: 2, hintWindowMilliseconds: 1)
        var outline = SnapshotOutline(
            of: record, lossMark: 0, momentMilliseconds: nowMilliseconds, isTimeConfirmed: isTimeConfirmed)
        outline.tables = states.map(SnapshotOutline.Table.init)
        outline.nodes = ["node"]
        outline.logs = [SnapshotOutline.Log(of: "node", LogEnd(store: store, position: disk.log.end))]
        return outline
    }

    func log(of node: String, after position: UInt64) -> PlaceList {
        PlaceList(disk.log.page(LogRequest(after: position, limit: LogRequest.maximumEntries)))
    }

    func intents(from position: UInt64) -> PlaceList { PlaceList() }

    func compare(table: Int, after: ItemKey?) -> ComparedPage {
        let rest = entries(of: states[table]).filter { entry in after.map { entry.key > $0 } ?? true }
        let page = Array(rest.prefix(100))
        readKeys += page.count
        let next = rest.count > page.count ? page.last?.key : nil
        return ComparedPage(table: states[table], rows: Page(entries: page, next: next), agreements: [])
    }

    func compare(table: Int, keys: [ItemKey]) -> ComparedPage {
        readKeys += keys.count
        let found = keys.compactMap { key in items[states[table].id]?[key].map { Page.Entry(key: key, item: $0) } }
        let agreements = keys.map {
            ComparedPage.Agreement(key: $0, newest: nextVersion, isOnQuorum: true, isOfAllReplicas: true)
        }
        return ComparedPage(table: states[table], rows: Page(entries: found, next: nil), agreements: agreements)
    }

    func keepAlive() {}

    func finish() -> [String] { ["node"] }
}
