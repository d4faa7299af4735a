extension Coordinator {
    /// Reads the head of a shard strongly. A shard without records needs no row.
    package func readHead(
        of shard: Shard, in table: TableState, trace: RequestTrace,
        completion: @escaping (Result<ShardHead, Obstacle>) -> Void
    ) {
        readRow(shard.headKey(in: table), in: .streams, trace: trace) { result in
            completion(
                result.flatMap { row in
                    guard let value = row?.live?.value else { return .success(ShardHead()) }
                    return (try? ShardHead(decoding: value)).map { .success($0) } ?? .failure(.undecodableLog)
                })
        }
    }
}

extension Coordinator.Obstacle {
    package static let undecodableLog: Self = Self(.storage("a row of the stream cannot be decoded"))

    package init(_ reason: Unavailable.Reason) {
        self = .unavailable(Unavailable(reason: reason, acks: 0, required: 1, outcome: .notApplied))
    }
}

extension MemberSettings {
    /// Records are kept so much longer than promised: 15 minutes. [Otherwise: a reader begins at the oldest record, and
    /// the next one expires before it asks again.]
    package var streamGraceMilliseconds: UInt64 { streamRetentionMilliseconds / 96 }
}
