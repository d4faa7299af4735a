internal import Cluster
internal import Transactions

// The scripts in which clients repeat requests, or might.
extension ClockScript {
    /// So many edits let a step leave the lineage, and store its receipt.
    private static let editsUntilReceipt = Lineage.maximumSteps + ReceiptLimits.storedAtOnce + 2

    /// All nodes crash, and start ahead: by two hours, so that steps seem old, and then by too little for a hold, but
    /// so that receipts seem expired.
    func retryAfterStartAhead() {
        base.create()
        waitOutGuards()
        repeatRequests(of: 0) { restart(movingClocksBy: 2 * Self.hour) }
        waitOutGuards()
        counters.expectCutMark(in: counters.increment(at: a), followedBy: 2)
        repeatRequests(of: 4) { restart(movingClocksBy: 20 * Self.minute) }
    }

    /// The running nodes skip ahead by too little for a hold. Later, requests are dated by clocks that are behind.
    func retryAfterSkip() {
        base.create()
        waitOutGuards()
        repeatRequests(of: 0) { moveClocks(by: 20 * Self.minute) }
        waitOutGuards()
        moveClocks(by: -5 * Self.hour)
        repeatRequests(of: 4) { moveClocks(by: 5 * Self.hour) }
        run.wait(until: "the receipts have expired after all") {
            run.nodes.allSatisfy { $0.disk.expiries[TableState.receipts.id] == nil }
        }
    }

    /// Node c measures no clock while the others are two hours behind. It edits one item before its next measurement,
    /// and one afterwards.
    func retryAfterMissedSkip() {
        base.create()
        waitOutGuards()
        run.network.holds = { $0.from == c.index && $0.isHeartbeat }
        for node in [a, b] { node.clock.jump(byMilliseconds: -2 * Self.hour) }
        run.run(milliseconds: 1_000)
        let requests = (0..<2).map { key in
            counters.increment(key, at: a)
            return counters.makeIncrement(of: key, by: .sdk)
        }
        for request in requests {
            counters.write(request, at: a)
            counters.increment(request.key, at: a)
        }
        for node in [a, b] { node.clock.jump(byMilliseconds: 2 * Self.hour) }
        run.run(milliseconds: 1_500)
        counters.increment(0, at: c)
        counters.releaseMessages()
        run.run(milliseconds: 3_000)
        counters.increment(1, at: c)
        for request in requests {
            _ = counters.send(request, to: a)
            counters.expectCount(4, of: request.key)
        }
    }

    /// Node c is cut off while the others are two hours behind. They restart with correct clocks, and so remember no
    /// skip when c returns.
    func retryAfterForgottenSkip() {
        base.create()
        waitOutGuards()
        run.cut(c, from: a, b)
        for node in [a, b] { node.clock.jump(byMilliseconds: -2 * Self.hour) }
        run.run(milliseconds: 1_000)
        counters.increment(at: a)
        let request = counters.makeIncrement(by: .sdk)
        counters.write(request, at: a)
        counters.increment(at: a)
        for node in [a, b] {
            node.kill()
            node.clock.jump(byMilliseconds: 2 * Self.hour)
        }
        for node in [a, b] { node.start() }
        run.network.reconnectAll()
        run.waitForConditionalWrites()
        run.run(milliseconds: 3_000)
        counters.increment(at: c)
        _ = counters.send(request, to: a)
        counters.expectCount(4)
    }

    /// A coordinator with a clock that was 40 days ahead has left a fence on one replica, and is gone.
    func settleFenceOfWrongClock() {
        base.create()
        counters.increment(at: a)
        let milliseconds = a.clock.wallMilliseconds + UInt64(40 * Self.day)
        let fence = Version(clock: HybridTimestamp(milliseconds: milliseconds), writeID: 1)
        let address = SimulatedDisk.Address(table: base.table(at: a).id, key: IndexedTable.key(0))
        c.kill()
        c.disk.apply(SimulatedBatch(fences: [address: fence], fencedClock: fence.clock))
        c.start()
        run.wait(until: "the fence has ended") { c.disk.fences.isEmpty }
        counters.increment(at: b)
        counters.expectCount(2)
    }

    /// Makes requests on three items from `key` on, and repeats them after the fault and another client's edit. They
    /// are recognised by a step, by a receipt and by a token.
    private func repeatRequests(of key: Int, after fault: () -> Void) {
        counters.increment(key, at: a)
        let requests = [
            counters.makeIncrement(of: key, by: .sdk), counters.makeIncrement(of: key, by: .withIdempotencyKey),
            counters.makeIncrement(of: key + 1, by: .withIdempotencyKey),
        ]
        let rows = requests.map { counters.write($0, at: a) }
        for _ in 0..<Self.editsUntilReceipt { counters.write(keyedIncrement(of: key + 1), at: a) }
        let transactions = counters.transactions
        let token = TransactionToken([UInt8(65 + key)], requestHash: 1)
        transactions.wait(for: transactions.begin([transactions.adding(1)], from: key + 2, token: token))

        fault()
        run.run(milliseconds: 1_000)
        counters.increment(key, at: b)
        let answers = requests.map { counters.send($0, to: c) }
        transactions.wait(for: transactions.begin([transactions.adding(1)], from: key + 2, token: token, at: c))
        counters.expectCount(4, of: key)
        counters.expectCount(Self.editsUntilReceipt + 1, of: key + 1)
        counters.expectCount(1, of: key + 2)
        for (answer, row) in zip(answers, rows) { counters.expectRepetition(answer, of: row) }
    }

    private func keyedIncrement(of key: Int) -> LineageScript.Increment {
        counters.makeIncrement(of: key, by: .withIdempotencyKey)
    }

    /// Clients edit an item with a cut mark all the time, while the clocks are five hours behind for seconds. That
    /// happens once to running nodes, and once with a restart in between.
    func editWhileClocksAreSetBack() {
        base.create()
        counters.incrementTwice(at: a)
        moveClocks(by: 2 * Self.hour)
        waitOutGuards()
        counters.expectCutMark(in: counters.increment(at: a), followedBy: 1)
        for milliseconds in [-5 * Self.hour, 5 * Self.hour] {
            for node in run.nodes { node.clock.jump(byMilliseconds: milliseconds) }
            editAtEachNode()
        }
        moveClocks(by: -5 * Self.hour)
        restart(movingClocksBy: 0)
        for node in run.nodes { node.clock.jump(byMilliseconds: 5 * Self.hour) }
        editAtEachNode()
        expect(base.stored(on: a)?.lineage?.cutMark != nil, otherwise: "the edits have displaced the cut mark")
    }

    /// The edits span several heartbeats, but are too few to displace the mark.
    private func editAtEachNode() {
        for round in 0..<3 {
            for node in run.nodes {
                counters.write(counters.makeIncrement(by: round == 1 ? .withIdempotencyKey : .sdk), at: node)
                run.run(milliseconds: 30)
            }
        }
    }

    /// A machine is off for three hours, in which an item gets a cut mark. It starts with its old time, and its first
    /// request begins before it has measured a clock.
    func editAfterStartWithOldTime() {
        base.create()
        run.run(milliseconds: 1_000)
        c.kill()
        counters.incrementTwice(at: a)
        for node in [a, b] { node.clock.jump(byMilliseconds: 3 * Self.hour) }
        run.run(milliseconds: 1_000)
        waitOutGuards()
        let trimmed = counters.increment(at: a)
        run.network.holds = { $0.from == c.index && $0.isHeartbeat }
        c.start()
        run.run(milliseconds: 400)
        let wasMeasured = counters.time(at: c)?.confirmedMilliseconds != nil
        counters.write(counters.makeIncrement(by: .sdk), at: c)
        counters.releaseMessages()
        run.run(milliseconds: 1_000)
        counters.write(counters.makeIncrement(by: .sdk), at: c)
        counters.write(keyedIncrement(of: 0), at: c)
        counters.expectCount(6)
        counters.expectCutMark(in: trimmed, followedBy: 1)
        expect(!wasMeasured, otherwise: "the node has measured the clocks before its first request")
        counters.correctClock(of: c)
    }
}
