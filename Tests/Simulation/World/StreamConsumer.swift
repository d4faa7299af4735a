internal import Cluster
internal import Items

/// Reads all shards of a stream with both images. Each old image must be the previous new image of its item, no change
/// may come twice, and a number must always stand for the same record.
final class StreamConsumer {
    private let checker: InvariantChecker
    /// Nil for a shard that is closed.
    private var positions: [UInt64?]
    private var numbered = [[UInt64: StreamRecord]](repeating: [:], count: StreamLimits.shards)
    private(set) var versions: Set<Version> = []
    /// The new images of each item, in order.
    private(set) var images: [ItemKey: [[UInt8]]] = [:]
    private(set) var isTrimmed = false
    var limit = StreamLimits.batchRecords

    init(_ checker: InvariantChecker, from first: UInt64 = 1) {
        self.checker = checker
        positions = Array(repeating: first, count: StreamLimits.shards)
    }

    var isClosed: Bool { positions.allSatisfy { $0 == nil } }

    /// Reads the first stream of the table once. With `overlap`, so many records are read again.
    func poll(
        _ shard: Int, of table: TableState, _ coordinator: Coordinator, overlap: UInt64 = 0,
        completion: @escaping (Bool) -> Void = { _ in }
    ) {
        let streams = table.options.streams
        guard let next = positions[shard], let stream = streams?.ended.first ?? streams?.enabled else {
            return completion(false)
        }
        let first = next > overlap ? next - overlap : next
        let position = StreamPosition(stream: stream.id, shard: Shard(shard, of: table.id), next: first)
        ShardRead(position, limit: limit, coordinator, trace: .none) { [self] in
            if case .success(.trimmed) = $0 { isTrimmed = true }
            guard case .success(.page(let page)) = $0 else { return completion(false) }
            for (number, record) in page.records { take(record, as: number, of: shard) }
            positions[shard] = page.next.flatMap { new in positions[shard].map { max($0, new) } }
            completion(page.hasMore)
        }.start(in: table)
    }

    private func take(_ record: StreamRecord, as number: UInt64, of shard: Int) {
        if let known = numbered[shard].updateValue(record, forKey: number) {
            if known != record { checker.fail("record \(number) of shard \(shard) has changed") }
            return
        }
        if !versions.insert(record.entry.version).inserted { checker.fail("a stream has a change twice") }
        if record.entry.old != images[record.key]?.last ?? [] {
            checker.fail("the old image of record \(number) in shard \(shard) is not the previous new image")
        }
        images[record.key, default: []].append(record.entry.new)
    }
}
