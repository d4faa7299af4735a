internal import Cluster

// `Situation` describes each of these scripts.
extension IndexScript {
    func optionsAddedAtOnce() {
        create()
        let replies = [a, b].map { node in
            begin(node) { $0.configure($1, [.index(IndexedTable.index("\(node.id)"))], trace: .none, completion: $2) }
        }
        expect(replies.allSatisfy { wait(for: $0) == .done }, otherwise: "an index was refused")
        run.run(milliseconds: 1_000)
        expect(run.nodes.allSatisfy { table(at: $0).options.indexes.count == 2 }, otherwise: "an index has vanished")
    }

    func optionLearnedFromPut() {
        run.network.holds = { $0.isHeartbeat }
        withoutC { create(.ttl(seconds: 60)) }
        expect(table(at: c).isDeleted, otherwise: "the script has told c of the table")
        _ = wait(for: beginPut(city: 1, .standard, .eventual, at: a))
        run.run(milliseconds: 50)
        _ = wait(for: beginPut(1, city: 1, .standard, .eventual, at: c))
        expect(stored(1, on: c)?.expiry ?? .never != .never, otherwise: "an item lacks the default TTL")
    }

    func optionRemovedWhileAway() {
        create(.ttl(seconds: 60))
        put(city: 1)
        run.network.holds = { $0.isHeartbeat }
        withoutC { configure(.ttl(seconds: nil)) }
        expect(table(at: c).options.ttlSeconds == 60, otherwise: "the script has told c of the change")
        let change = beginChange(city: 2, .standard, at: c)
        put(1, city: 2, at: c)
        _ = wait(for: change)
        run.run(milliseconds: 30)
        expect([0, 1].allSatisfy { stored($0, on: c)?.expiry == .never }, otherwise: "a write has a removed TTL")
    }

    func scanOfStaleReplica() {
        create()
        withoutC {
            put(city: 1)
            expect(scan(at: c) == nil, otherwise: "a strong scan was answered without a quorum")
        }
        expect(scan(at: c)?.cities == [1], otherwise: "a strong scan has missed a write")
    }

    func scanOfOneCopy() {
        create()
        for key in 0...1 { put(key, city: 1) }
        plant(0, city: 2, on: a)
        plant(1, city: nil, on: a)
        expect(scan(at: a)?.cities == [2], otherwise: "a strong scan has passed over the newest rows")
        run.cut(a, from: b, c)
        expect(city(at: b) == 2 && get(1, at: b) == .noItem, otherwise: "a get is older than the scan before it")
    }

    func scanWithFailedRead() {
        create()
        for key in 0...2 { put(key, city: key) }
        plant(1, city: 5, on: a)
        run.network.holds = { $0.calls.contains { if case .page = $0 { false } else { true } } }
        let page = scan(at: a)
        expect(
            page?.cities == [0] && page?.next == IndexedTable.key(0), otherwise: "a page goes on behind a failed read")
    }

    func scanBesideFrozenMember() {
        create()
        put(city: 1)
        c.process?.freeze()
        let start = run.world.now
        for level in [Consistency.eventual, .strong, .eventual, .strong] {
            expect(scan(level, at: a)?.cities == [1], otherwise: "a scan fails beside a frozen member")
        }
        expect(run.world.now - start < 500_000, otherwise: "more than one page has waited for a frozen member")
        c.thaw()
    }

    func scanOfVersions() {
        create()
        for key in 0...3 { put(key, city: key) }
        withoutC { put(1, city: 5) }
        for node in [c, a, b] {
            let first = scan(limit: 2, after: nil, at: node)
            expect(first?.cities == [0, 5], otherwise: "a page lacks an item or its newest value")
            expect(first?.next == IndexedTable.key(1), otherwise: "a scan ends with its first page")
            let second = scan(limit: 2, after: first?.next, at: node)
            expect(second?.cities == [2, 3], otherwise: "the second page lacks an item")
            expect(second?.next == nil, otherwise: "a scan goes on behind its last item")
        }
    }

    func scanNeedsSpare() {
        create()
        put(city: 1)
        for frozen in [b, c] {
            frozen.process?.freeze()
            let start = run.world.now
            expect(scan(at: a)?.cities == [1], otherwise: "a strong scan fails although a quorum is up")
            expect(run.world.now - start < 500_000, otherwise: "a page has waited for the timeout of a call")
            frozen.thaw()
            // The member no longer counts as slow after this time.
            run.run(milliseconds: 2_500)
        }
    }

    func queryOfMovedItem() {
        create(.index(IndexedTable.index()))
        put(city: 1)
        withoutC { put(city: 2) }
        expect(query(at: c)?.cities == [2], otherwise: "a query has not returned a moved item once, as it is now")
    }

    func queryDuringBackfill() {
        create()
        for key in 0...2 { put(key, city: 2 - key) }
        for node in run.nodes { node.disk.delaysBackgroundWork = true }
        configure(.index(IndexedTable.index()))
        expect(query(at: a) == nil, otherwise: "half an index has answered")
        for node in [a, b] {
            node.kill()
            node.disk.delaysBackgroundWork = false
            node.start()
            run.run(milliseconds: 1_500)
        }
        expect(query(at: c)?.cities == [0, 1, 2], otherwise: "two whole indexes are not enough")
    }

    func queryAfterRedefinition() {
        create(.index(IndexedTable.index(on: "/mark")))
        run.cut(a, from: b, c)
        put(city: 1, at: b)
        run.run(milliseconds: 700)
        reconnect()
        run.network.holds = { $0.isHeartbeat }
        withoutC { configure(.index(IndexedTable.index())) }
        run.cut(a, from: b)
        expect(query(at: a)?.cities != [], otherwise: "a replica has answered from a former index")
    }
}
