internal import Cluster

// The scripts in which an offer meets a purge, an expiry, a transaction, a snapshot or a change of its table.
extension OfferScript {
    private var writes: TransactionScript { TransactionScript(base: base) }

    /// A deleted item is edited during its purge, after it, and when the coordinator's disk has silently gone back.
    func offerBesidePurge() {
        run.putEverywhere("a", item)
        var earlier = SimulatedBatch()
        earlier.items = a.disk.items
        earlier.marks[0] = a.disk.mark(of: 0)

        network.holds = { $0.isComparison || $0.isPurge && $0.to == a.index }
        deleteAndPurge(on: b, c)
        expectSchedule(item.stored(on: a)?.isTombstone == true, "A still holds the tombstone")
        offerNewItem("x")

        deleteAndPurge(on: a, b, c)
        offerNewItem("y")
        expectResult(.accepted)

        // A purge needs the tombstone on all replicas, so only a disk that goes back can hold the deleted item.
        deleteAndPurge(on: a, b, c)
        a.disk.apply(earlier)
        offerNewItem("z")
    }

    private func deleteAndPurge(on nodes: SimulatedNode...) {
        run.deleteEverywhere(item)
        run.wait(until: "the tombstone is purged") { nodes.allSatisfy { item.stored(on: $0) == nil } }
    }

    /// Also waits until the item no longer counts as busy after a conflict.
    private func offerNewItem(_ text: String) {
        let edit = holdOffers { item.append(text, at: coordinator) }
        release(where: \.isOffer)
        finish(edit)
        expectValue(text)
        releaseAll()
        run.run(milliseconds: 3_000)
    }

    /// An item becomes due while the offer that extends it is under way.
    func offerBesideExpiry() {
        createNumber(.seconds(1))
        run.run(milliseconds: 700)
        let renewal = holdOffers { increment(.seconds(60)) }
        run.run(milliseconds: 400)
        network.holds = { $0.to == a.index && !$0.isHeartbeat }
        expectSchedule(base.get(at: b) == .noItem, "the item expires before the offer arrives")
        releaseAll()
        expectWritten(base.wait(for: renewal))
        base.expect(writes.numbers(0) == [1], otherwise: "an item was extended after it had been absent")
        expectResult(.conflict)
    }

    /// A machine is paused with both its clocks, and then offers the renewal of an item.
    func offerAfterPause() {
        createNumber(.seconds(600))
        network.holds = { $0.involves(a) && !$0.isFence && !$0.isPut }
        drain()
        a.pause()
        run.run(milliseconds: 20_000)
        a.thaw()
        let renewal = increment(.seconds(15))
        drain()
        releaseAll()
        let number = base.wait(for: renewal)?.isWritten == true ? 6 : 5
        base.expect(writes.numbers(0) == [number], otherwise: "a renewal through a paused machine has deleted its item")
        expectResult(.time)
        a.clock.catchUp()
    }

    /// A has missed the intent of a transaction that is about to commit.
    func offerBesideIntent() {
        createNumber()
        network.holds = { $0.isFence && $0.to == a.index }
        let gate = TransactionScript.Gate()
        let transaction = writes.begin([writes.adding(10), gate.rule], at: b)
        writes.wait(at: gate)
        expectSchedule(base.stored(on: a)?.intent == nil, "A misses the intent")
        let edit = increment()
        drain()
        releaseAll()
        gate.open(at: b)
        base.expect(writes.wait(for: transaction) != nil, otherwise: "a transaction fails")
        expectWritten(base.wait(for: edit))
        base.expect(writes.numbers(0) == [16], otherwise: "an offer has replaced an intent")
        expectResult(.conflict)
    }

    /// An offer arrives during the hold of a snapshot. The next snapshot begins before A has the row.
    func offerBesideSnapshot() {
        createNumber()
        let edit = holdOffers { increment() }
        network.holds = { $0.to == a.index && $0.calls.contains(.snapshot(.hold)) }
        let first = writes.snapshot(at: c)
        run.wait(until: "B and C hold their writes") { [b, c].allSatisfy { $0.store?.snapshots.isEmpty == false } }
        release(where: \.isOffer)
        base.expect(edit.answer == nil, otherwise: "an offer was acknowledged during the hold of a snapshot")
        releaseAll()
        base.expect(base.wait(for: first)??.map(\.item.text) == ["5"], otherwise: "a snapshot has a later edit")
        expectWritten(base.wait(for: edit))

        let next = holdOffers { increment() }
        slowDown(a, syncMilliseconds: 100)
        releaseAll()
        speedUp(a)
        expectWritten(base.wait(for: next))
        expectSchedule(base.stored(on: a)?.text == "6", "A has yet to store the row")
        let second = base.wait(for: writes.snapshot(at: a))
        base.expect(second??.map(\.item.text) == ["7"], otherwise: "a snapshot lacks an acknowledged edit")
    }

    /// A has missed the enabling of a stream.
    func offerBesideNewStream() {
        base.create()
        a.disk.refusesTable = IndexedTable.name
        base.configure(.stream(.both))
        expectWritten(base.wait(for: increment()))
        a.disk.refusesTable = nil
        run.run(milliseconds: 3_000)
        let edit = holdOffers { increment() }
        releaseAll()
        expectWritten(base.wait(for: edit))
        let stream = StreamScript(base)
        stream.waitUntilMoved()
        stream.expect([1, 2])
        expectResult(.table)
    }

    /// An offer arrives between the seal and the deletion of an empty table.
    func offerInSealedTable() {
        base.create()
        let edit = holdOffers { increment() }
        network.holds = { $0.calls.contains { if case .deleteSealed = $0 { true } else { false } } }
        let deletion = base.begin(c) { $0.deleteTableIfEmpty($1, trace: .none, completion: $2) }
        run.wait(until: "the table is sealed") { network.held.contains { !$0.message.isOffer } }
        release(where: \.isOffer)
        releaseAll()
        _ = base.wait(for: deletion)
        expectSchedule(base.table(at: c).isDeleted, "the table is deleted")
        base.expect(base.wait(for: edit)?.isWritten == false, otherwise: "a table was deleted as empty with its item")
        expectResult(.refused)
    }

    /// The first replica to answer an offer lacks the table.
    func offerInNewTable() {
        c.disk.refusesTable = IndexedTable.name
        base.create()
        let edit = holdOffers { increment() }
        releaseOffer(to: c)
        releaseOffer(to: b)
        c.disk.refusesTable = nil
        run.wait(until: "C has the table") { !base.table(at: c).isDeleted }
        base.expect(writes.numbers(0) == [1], otherwise: "an edit has not taken effect exactly once")
        expectWritten(base.wait(for: edit))
        expectResult(.table)
    }

    /// Creates the script's own table with one item, whose value is 5.
    private func createNumber(_ lifetime: Lifetime = .standard) {
        base.create()
        base.expect(base.wait(for: writes.put(5, 0, .strong, lifetime, at: b))?.isDone == true, otherwise: "no item")
        drain()
    }

    private func increment(_ lifetime: Lifetime = .kept) -> IndexScript.Reply<Coordinator.ChangeAnswer> {
        var change = ItemChange(
            identity: .withoutKey(run.world.random.next()), lifetime: lifetime, decide: writes.adding(1).decision)
        change.start = .fence
        return base.begin(coordinator) { $0.change(IndexedTable.key(0), in: $1, change, trace: .none, completion: $2) }
    }
}
