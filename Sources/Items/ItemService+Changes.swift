extension ItemService {
    package enum Changed {
        /// Either item is nil if there was or is none.
        case written(old: StoredItem?, new: StoredItem?)
        case unchanged(StoredItem?)
        /// An earlier request with the same identity has taken effect. `new` is its item, if that is still the current.
        case repeated(new: StoredItem?)
    }

    package var clusterMilliseconds: UInt64 { host.coordinator.services.time.milliseconds }

    /// Carries out a conditional write that the caller decides. The item recognises `identity` for its next 32 changes.
    package func change(
        _ key: ItemKey, in table: TableState, as kind: EditKind, identity: UInt64?, trace: RequestTrace,
        decide: @escaping (StoredItem?) -> ItemChange.Decision, completion: @escaping Completion<Changed>
    ) {
        let began = host.monotonicNanoseconds
        let change = ItemChange(
            identity: OperationIdentity(hash: identity ?? host.randomNumber(), fingerprint: 0), decide: decide)
        host.coordinator.change(key, in: table, change, trace: trace) { [self] in
            host.count(kind, $0)
            completion(counted(result($0, table), kind == .delete ? .delete : .put, .strong, began))
        }
    }

    private func result(_ answer: Coordinator.ChangeAnswer, _ table: TableState) -> Result<Changed, ItemError> {
        switch answer {
        case .written(let item, let replaced): .success(.written(old: replaced, new: item.live))
        case .unchanged(let current): .success(.unchanged(current))
        case .repeated(let version, let current):
            .success(.repeated(new: current?.equivalentVersions.contains(version) == true ? current : nil))
        case .otherRequest: .failure(.idempotencyKeyReused)
        case .noTable: .failure(.noTable(table.name))
        case .unsupported(let reason): .failure(.editsNotSupported(reason))
        case .unavailable(let unavailable): .failure(error(unavailable, .write))
        }
    }
}

/// The kinds of conditional writes that the metrics tell apart.
package enum EditKind: Sendable {
    case put, delete, patch, increment

    init(_ action: ItemEdit.Action) {
        switch action {
        case .put: self = .put
        case .delete: self = .delete
        case .patch, .touch: self = .patch
        case .increment: self = .increment
        }
    }
}
