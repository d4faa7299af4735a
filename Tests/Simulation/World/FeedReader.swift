internal import Cluster
internal import Items

/// Keeps a copy of the indexed table by its changes feed, and begins again when it is told to.
final class FeedReader {
    private let world: World
    private let checker: InvariantChecker
    private var token: [UInt8]?
    private var polls = 0
    private(set) var copy: [ItemKey: StoredItem] = [:]
    private(set) var restarts = 0
    var limit = 100

    init(_ world: World, _ checker: InvariantChecker) { (self.world, self.checker) = (world, checker) }

    /// `completion` gets whether more follows, or nil after a failure. A later poll makes the reader ignore this one.
    func poll(_ table: TableState, _ items: ItemService, completion: @escaping (Bool?) -> Void) {
        var query = FeedQuery(table, from: .beginning)
        (query.limit, query.includesItems) = (limit, true)
        do {
            if let token { query.start = .token(try items.token(parsing: token, of: table)) }
        } catch {
            if error == .damaged { checker.fail("a node cannot read a token of the feed") }
            (token, copy) = (nil, [:])
        }
        polls += 1
        items.changes(query, for: PatientCaller()) { [self, polls] in
            guard polls == self.polls else { return }
            world.note("feed: \($0.map { page in page.changes.map { ($0.key, $0.item.version) } })")
            if case .failure(.changesGone) = $0 { (token, copy, restarts) = (nil, [:], restarts + 1) }
            guard case .success(let page) = $0 else { return completion(nil) }
            for change in page.changes { take(change) }
            token = page.token.text
            completion(page.hasMore)
        }
    }

    private func take(_ change: Page.Entry) {
        guard let known = copy.updateValue(change.item, forKey: change.key) else { return }
        if change.item.version < known.version, !known.isTombstone || !change.item.isTombstone {
            checker.fail("the feed has gone back to an older version of a key")
        }
    }

    /// Whether the copy has exactly the items that the replicas of their keys hold.
    func equals(_ table: TableID, on nodes: [SimulatedNode]) -> Bool {
        let keys = Set(nodes.flatMap { $0.disk.rows(of: table).map(\.key) }).union(copy.keys)
        return keys.allSatisfy { key in
            let replicas = nodes.filter { $0.member?.preferenceList(of: key).contains($0.id) == true }
            let newest = replicas.compactMap { $0.disk.item(table, key) }.max { $0.version < $1.version }
            return newest?.live.map { $0.listed(with: $0.value) } == copy[key]?.live
        }
    }
}
