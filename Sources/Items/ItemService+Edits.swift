extension ItemService {
    /// `item` is nil if the request repeats a write that has taken effect, and a later write has replaced the item.
    package typealias Edited = (version: Version, item: EditedItem?)
    /// The idempotency key of a request, and how long the request has waited in its socket.
    package typealias Repetition = (key: ArraySlice<UInt8>, millisecondsUnread: UInt64?)

    /// Carries out a conditional write. `body` tells a retry from another request with the same idempotency key.
    package func edit(
        _ action: ItemEdit.Action, if conditions: VersionConditions, _ key: ItemKey, in table: TableState,
        lifetime: Lifetime? = nil, repetition: Repetition? = nil, body: [UInt8] = [], trace: RequestTrace,
        completion: @escaping Completion<Edited>
    ) {
        if let error = lifetime.flatMap(self.refusal) { return host.enqueue { completion(.failure(error)) } }
        let began = host.monotonicNanoseconds
        let edit = ItemEdit(action: action, conditions: conditions, maximumItemBytes: maximumItemBytes)
        let identity = OperationIdentity(
            hash: repetition.map { xxh3($0.key.span) } ?? host.randomNumber(),
            fingerprint: repetition == nil ? 0 : action.fingerprint(of: body, lifetime))
        // The coordinator decides again if another write comes first. The client gets the reason of the last refusal.
        var refusal: ItemEdit.Refusal?
        let change = ItemChange(
            identity: identity, millisecondsUnread: repetition?.millisecondsUnread,
            lifetime: lifetime ?? action.lifetime
        ) { item in
            do throws(ItemEdit.Refusal) {
                return try edit.result(on: item).value.map { .put($0) } ?? .delete
            } catch {
                refusal = error
                return .nothing
            }
        }
        host.coordinator.change(key, in: table, change, trace: trace) { [self] in
            host.count(EditKind(action), $0)
            let result = counted(result(of: edit, $0, refusal, table), action.isDelete ? .delete : .put, .strong, began)
            confirmAbsence(in: result, .write, completion: completion)
        }
    }

    private func result(
        of edit: ItemEdit, _ answer: Coordinator.ChangeAnswer, _ refusal: ItemEdit.Refusal?, _ table: TableState
    ) -> Result<Edited, ItemError> {
        switch answer {
        case .written(let item, _): return .success((item.version, edit.earlierResult(in: item)))
        case .repeated(let version, let current):
            let item = current?.equivalentVersions.contains(version) == true ? current : nil
            return .success((version, item.map(edit.earlierResult)))
        case .unchanged(let current):
            guard let refusal else { preconditionFailure("an edit was not written although nothing prevented it") }
            return .failure(.refused(refusal, current: current?.version, maximumItemBytes: maximumItemBytes))
        case .otherRequest: return .failure(.idempotencyKeyReused)
        case .noTable: return .failure(.noTable(table.name))
        case .unsupported(let reason): return .failure(.editsNotSupported(reason))
        case .unavailable(let unavailable): return .failure(error(unavailable, .write))
        }
    }
}
