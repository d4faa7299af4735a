// A replica takes part in conditional writes by granting fences: promises to refuse older writes of a key.

extension Replica {
    /// Grants the fence of a conditional write: durably refuses older writes of the key, and then returns the item that
    /// the new one replaces.
    ///
    /// The item is read after the fence is durable, so that no write can come between them. [Otherwise: the item is
    /// read first, another write is stored and acknowledged, then the fence: the conditional write overwrites that
    /// write unseen.]
    func fence(
        _ request: FenceRequest, of key: ItemKey, in table: TableState, _ trace: RequestTrace,
        _ completion: @escaping (PeerAnswer) -> Void
    ) {
        guard request.settles ? policy.grantsSettlingFences : policy.votes else { return completion(.recovering) }
        require(table, otherwise: completion) { [self] in
            let place = RowPlace(table: table.id, key: key)
            guard store.fences.count < FenceLimits.perNode || request.settles else { return completion(.overloaded) }
            let tooEarly = PlantedFault.readBeforeFence.isPlanted ? store.peek(table.id, key) : nil
            store.submit(fence: request.version, at: place) { [self] result in
                if case .fenced = result { onFenced(.fence) }
                guard result == .committed else { return completion(PeerAnswer(result)) }
                if case .found(let item)? = tooEarly { return completion(grant(request, holding: item)) }
                readRow(table.id, key, trace, otherwise: completion) { [self] item in
                    fences.granted(request.version, at: place, holding: item?.version)
                    completion(grant(request, holding: item))
                }
            }
        }
    }

    private func grant(_ request: FenceRequest, holding item: StoredItem?) -> PeerAnswer {
        if let held = item?.version, held >= request.version { return .fenced(by: held) }
        let isKnown = item != nil && item?.version == request.known
        return .granted(FenceGrant(isKnown ? .known : .item(item), isRecovering: !policy.votes))
    }

    /// Answers a member that recovers a lost disk, and may have lost fences with it: promises to refuse writes older
    /// than a pending conditional write. The member waits until no other replica has such a fence any more. If this
    /// replica still has some, it refuses the call, and this node decides the outcome of their conditional writes at
    /// once.
    func settleFences(olderThanMilliseconds age: UInt64, with member: MemberIndex) -> PeerAnswer {
        let shared = Set(policy.sharedPartitions(with: member))
        let old = fences.hasten(olderThanMilliseconds: age) { [policy] place in
            shared.contains(KeyPlace(key: place.key, partitions: policy.partitions).partition)
        }
        return old == 0 ? .stored : .refused("\(old) conditional writes are not settled yet")
    }
}
