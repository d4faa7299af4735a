internal import Cluster

// The scripts in which the records of a stream name their requests.
extension StreamScript {
    func keepOrigins() {
        let names = ["first", "second", "third"]
        for reply in names.map({ increment(3, as: $0) }) { _ = base.wait(for: reply) }
        payAndDie()
        _ = base.wait(for: increment(0, as: "bystander"))
        waitUntilMoved()
        expect([1, 2, 3], of: 3)
        expectRequests(names, of: 3)
        expect([5, 6])
        expectRequests(["payer", "bystander"], of: 0)
    }

    func increment(_ key: Int, as requestID: String) -> IndexScript.Reply<Coordinator.ChangeAnswer> {
        let change = ItemChange(
            identity: .init(hash: run.world.random.next(), fingerprint: 0), decide: writes.adding(1).decision)
        return base.begin(base.b) {
            $0.change(IndexedTable.key(key), in: $1, change, trace: Self.trace(of: requestID), completion: $2)
        }
    }

    /// Requires: `expect` has read the stream. An empty id stands for a record without an origin.
    func expectRequests(_ ids: [String], of key: Int) {
        let origins: [ChangeOrigin?] = consumer.origins[IndexedTable.key(key)] ?? []
        let found: [String] = origins.map { String(decoding: $0?.trace.requestID ?? [], as: UTF8.self) }
        base.expect(found == ids, otherwise: "the records name the requests \(found), and not \(ids)")
    }

    /// Commits a transaction, and kills its coordinator before any other replica has applied the intent.
    private func payAndDie() {
        let gate = TransactionScript.Gate()
        _ = writes.begin([writes.adding(5), gate.rule], trace: Self.trace(of: "payer"))
        writes.wait(at: gate)
        hold(from: base.a) { call in
            if case .put(let table, _, _) = call { table != .transactions } else { call.fencedTable != nil }
        }
        gate.open(at: base.a)
        run.run(milliseconds: 90)
        writes.restartCoordinator()
    }

    private static func trace(of requestID: String) -> RequestTrace {
        RequestTrace(requestID: Array(requestID.utf8), traceHigh: 4, traceLow: 1, spanID: 0, traceFlags: 0)
    }
}
