/// Deletes the logs of deleted tables, so that deleting a table frees the space of its streams. The head of a shard is
/// deleted last, because the next pass finds unfinished work by it.
final class ShardCleanup {
    private static let passMilliseconds: UInt64 = 20_000

    private let coordinator: Coordinator
    private var nextPassAt: UInt64 = 0
    private var isRunning: Bool = false

    init(_ coordinator: Coordinator) { self.coordinator = coordinator }

    private var services: OperationServices { coordinator.services }

    func tick(nowMilliseconds now: UInt64) {
        guard !isRunning, now >= nextPassAt, services.tables.catalog.live(TableState.streams.id) != nil else { return }
        nextPassAt = now + Self.passMilliseconds
        isRunning = true
        findOrphan(after: nil)
    }

    private func keys(after cursor: ItemKey?, below end: [UInt8]) -> PageRequest {
        var request = PageRequest(table: .streams)
        request.keysOnly = true
        request.limit = StreamLimits.concurrentItems
        request.after = cursor?.bytes
        request.end = end
        return request
    }

    private func findOrphan(after cursor: ItemKey?) {
        services.store.page(keys(after: cursor, below: ItemKey.compositePrefix(hash: 0))) { [self] result in
            let page = try? result.get()
            for head in page?.entries ?? [] where !head.item.isTombstone {
                guard let (shard, table) = Shard.named(byHead: head.key),
                    services.tables.catalog.status(of: table) == .deleted,
                    services.roster.isFirstLiveReplica(of: head.key)
                else { continue }
                return deletePages(of: shard, head: head.key, after: shard.pageKey(endingWith: 0))
            }
            if let next = page?.next { findOrphan(after: next) } else { isRunning = false }
        }
    }

    private func deletePages(of shard: Shard, head: ItemKey, after cursor: ItemKey) {
        var request = keys(after: cursor, below: shard.pageKey(endingWith: .max).bytes)
        request.neighbour = cursor
        coordinator.page(request, .strong, trace: .none) { [self] answer in
            guard case .page(let page) = answer else { return findOrphan(after: head) }
            Fanout(count: page.entries.count) { [self] index, done in
                coordinator.delete(page.entries[index].key, in: .streams, .strong, trace: .none) {
                    if case .unavailable(let failure) = $0 { done(.unavailable(failure)) } else { done(nil) }
                }
            } completion: { [self] obstacle in
                guard obstacle == nil else { return findOrphan(after: head) }
                if let next = page.next { return deletePages(of: shard, head: head, after: next) }
                coordinator.delete(head, in: .streams, .strong, trace: .none) { _ in self.findOrphan(after: head) }
            }.proceed()
        }
    }
}
