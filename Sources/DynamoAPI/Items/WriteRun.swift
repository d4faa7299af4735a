/// Carries out the write of one item. It is a conditional write also without a condition. [A plain put erases the
/// lineage, so a racing update cannot tell whether it took effect: a 500 without any fault.]
final class WriteRun {
    private typealias Verdict = Result<WriteItem.Answer, DynamoError>

    private let request: WriteItem
    private let key: ItemKey
    private let table: DynamoTable
    private let call: DynamoCall

    init(_ request: WriteItem, _ key: ItemKey, _ table: DynamoTable, _ call: DynamoCall) {
        self.request = request
        self.key = key
        self.table = table
        self.call = call
    }

    func start(identity: UInt64?) {
        let kind: EditKind =
            switch request.change {
            case .put: .put
            case .update, .check: .patch
            case .delete: .delete
            }
        let options = ItemService.ChangeOptions(
            kind, identity: identity.map { OperationIdentity(hash: $0, fingerprint: 0) })
        let rule = request.rule(in: table, loopBytes: DynamoLimits.sharedLoopBytes - call.exchange.body.count)
        call.items.change(
            key, in: table.state, by: rule, options, trace: call.exchange.trace, completion: call.then(finish))
    }

    private func finish(_ outcome: ItemService.Changed<Verdict>) {
        switch outcome {
        case .written(let verdict, _), .unchanged(let verdict, _): send(verdict)
        case .repeated(_, let item): answerRetry(item)
        }
    }

    /// A retry whose values are gone runs again, as it would in DynamoDB. [With the current item in their place: two
    /// clients get the same number from a counter.]
    private func answerRetry(_ new: StoredItem?) {
        switch (request.returned, new) {
        case (.nothing, _), (.allNew, _?), (.updatedNew, _?):
            let work = { @Sendable [request, table] in
                Verdict { () throws(DynamoError) in try request.repeatedAnswer(new, in: table) }
            }
            // The write has taken effect, so a full queue of the workers must not refuse it.
            let isLarge = new?.value.count ?? 0 > DynamoLimits.loopBytes
            if !isLarge || !call.items.offload(work, complete: send) { send(work()) }
        default:
            call.routes.metrics.countReexecution()
            start(identity: nil)
        }
    }

    private func send(_ verdict: Verdict) {
        switch verdict {
        case .failure(let error): call.fail(error)
        case .success(let answer):
            call.answer {
                if let values = answer.values { $0.member("Attributes", json: values) }
                $0.capacity(answer.capacity)
            }
        }
    }
}
