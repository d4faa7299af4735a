extension ItemService {
    /// The reason why no stream can be enabled; nil if one can.
    var streamRefusal: ItemError? {
        if let error = refusal(below: .streams, of: "streams") { return error }
        let services = host.coordinator.services
        if case .permanent(let reason)? = services.fenceSupport.problem { return .editsNotSupported(reason) }
        // [Otherwise: a power failure gives numbers that were read already to other records.]
        return services.settings.syncsEveryWrite ? nil : .editsNotSupported("streams need --sync always")
    }

    package func head(
        of shard: Shard, in table: TableState, trace: RequestTrace, completion: @escaping Completion<ShardHead>
    ) {
        host.coordinator.readHead(of: shard, in: table, trace: trace) { [self] in
            completion($0.mapError { error($0, table) })
        }
    }

    /// Reads records for an answer. Those for which there is no memory are dropped, and read again when there is.
    package func records(
        from position: StreamPosition, in table: TableState, limit: Int, for caller: any Caller,
        completion: @escaping Completion<ShardRead.Answer>
    ) {
        let read = { [self] (end: @escaping Completion<ShardRead.Answer>) in
            ShardRead(position, limit: limit, host.coordinator, trace: caller.trace) { [self] in
                end($0.mapError { error($0, table) })
            }.start(in: table)
        }
        read { result in
            guard case .success(.page(let page)) = result, !caller.reserve(page.bytes) else {
                return completion(result)
            }
            caller.awaitMemory(page.bytes) { if $0 { read(completion) } else { completion(.failure(.noMemory)) } }
        }
    }
}
