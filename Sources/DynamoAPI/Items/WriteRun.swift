/// Carries out the write of one item. It is a conditional write also without a condition. [A plain put erases the
/// lineage, so a racing update cannot tell whether it took effect: a 500 without any fault.]
final class WriteRun {
    private let request: WriteItem
    private let key: ItemKey
    private let table: DynamoTable
    private let call: DynamoCall
    /// The coordinator decides before its fence and after it, usually on the same item.
    private var last: (base: Version?, decision: Result<ItemChange.Decision, DynamoError>)?

    init(_ request: WriteItem, _ key: ItemKey, _ table: DynamoTable, _ call: DynamoCall) {
        (self.request, self.key, self.table, self.call) = (request, key, table, call)
    }

    func start(identity: UInt64?) {
        let kind: EditKind =
            switch request.change {
            case .put: .put
            case .update: .patch
            case .delete: .delete
            }
        call.items.change(
            key, in: table.state, as: kind, identity: identity, trace: call.exchange.trace, decide: decide,
            completion: call.then(finish))
    }

    private func decide(on item: StoredItem?) -> ItemChange.Decision {
        if last == nil || last?.base != item?.version {
            last = (item?.version, Result { () throws(DynamoError) in try request.decide(on: item, in: table) })
        }
        return (try? last?.decision.get()) ?? .nothing
    }

    private func finish(_ outcome: ItemService.Changed) throws(DynamoError) {
        switch outcome {
        case .written(let old, let new): try answer(try request.values(old: old, new: new), old: old, new: new)
        case .unchanged:
            _ = try last?.decision.get()
            try answer(nil, old: nil, new: nil)
        case .repeated(let new): try answerRetry(new)
        }
    }

    /// A retry whose values are gone runs again, as it would in DynamoDB. [With the current item in their place: two
    /// clients get the same number from a counter.]
    private func answerRetry(_ new: StoredItem?) throws(DynamoError) {
        switch (request.returned, new) {
        case (.nothing, _), (.allNew, _?), (.updatedNew, _?):
            try answer(try request.values(old: nil, new: new), old: nil, new: new)
        default:
            call.routes.metrics.countReexecution()
            start(identity: nil)
        }
    }

    private func answer(_ values: [UInt8]?, old: StoredItem?, new: StoredItem?) throws(DynamoError) {
        var capacity = ConsumedCapacity(request.detail, of: table)
        capacity?.addWrite(from: try old?.attributes(), to: try new?.attributes())
        call.answer {
            if let values { $0.member("Attributes", json: values) }
            $0.capacity(capacity)
        }
    }
}
