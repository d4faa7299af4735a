internal import Cluster

// `Situation` describes each of these scripts.
extension IndexScript {
    func expiryBesideNewerWrite() {
        create()
        put(city: 1, .seconds(1))
        withoutC {
            put(city: 2)
            run.wait(until: "c has swept the item") { stored(on: c)?.isTombstone == true }
        }
        expect(city(at: c) == 2, otherwise: "an expiry has deleted a newer write")
    }

    func expiryOfConditionalItem() {
        create()
        put(city: 1)
        run.network.holds = { [a] in $0.from == a.index ? $0.isPut : $0.to == a.index && !$0.isHeartbeat }
        let late = beginPut(city: 2, at: a)
        run.run(milliseconds: 50)
        _ = wait(for: beginChange(city: 3, .seconds(1), at: b))
        run.wait(until: "the item is swept") { [b, c].allSatisfy { stored(on: $0)?.isTombstone == true } }
        run.network.holds = nil
        run.network.release()
        expect(wait(for: late)?.isDone == true && city(at: b) == 2, otherwise: "a put was lost behind an expiry")
    }

    /// The first error is too small for a hold, so only the other clocks protect the item.
    func expiryWithWrongClock() {
        create()
        put(city: 1, .seconds(60))
        startWithClock(aheadByMilliseconds: 1_200_000)
        startWithClock(aheadByMilliseconds: 31_536_000_000)
    }

    private func startWithClock(aheadByMilliseconds milliseconds: Int64) {
        withoutC {
            c.kill()
            c.clock.jump(byMilliseconds: milliseconds)
            c.start()
            run.run(milliseconds: 1_000)
            expect(get(0, .eventual, at: c) != .noItem, otherwise: "an item has expired by one wrong clock")
            let answer = wait(for: beginPut(1, city: 1, .seconds(60), .eventual, at: c))
            expect(answer?.isDone == false, otherwise: "an item has got its expiry from one wrong clock")
        }
        run.run(milliseconds: 1_000)
        expect(city(at: c) == 1, otherwise: "one wrong clock has deleted an item")
    }

    func expiryThroughSlowerClock() {
        create()
        for node in run.nodes { node.disk.delaysBackgroundWork = true }
        for key in 0...3 { put(key, city: key, .seconds(1)) }
        run.run(milliseconds: 1_100)
        expect(get(0, .eventual, at: a) == .noItem && scan(.eventual, at: a)?.cities == [], otherwise: "due, but read")
        expect(get(at: a) == .noItem && delete(1) == .noItem, otherwise: "an item that is due was found")
        let answer = wait(for: beginChange(2, city: 5, .kept, at: a))
        expect(answer == .unchanged(nil, judged: nil), otherwise: "due, but changed")
        let copies = (0...2).map { key in run.nodes.count { stored(key, on: $0)?.isTombstone == true } }
        expect(scan(at: a)?.cities == [], otherwise: "an item that is due was listed")
        for node in run.nodes { node.clock.jump(byMilliseconds: -30_000) }
        run.run(milliseconds: 2_000)
        expect((0...3).allSatisfy { get($0, at: b) == .noItem }, otherwise: "an item has returned after its expiry")
        expect(copies.allSatisfy { $0 >= 2 }, otherwise: "an item was absent before a quorum had its tombstone")
    }

    func expiryBehindPurge() {
        create()
        let (leader, late) = (run.replicas[0], run.replicas[2])
        late.disk.delaysBackgroundWork = true
        put(city: 1, .seconds(5))
        put(1, city: 1)
        _ = delete(1)
        run.wait(until: "the item is swept") { stored(on: leader)?.isTombstone == true }
        let mark = leader.disk.mark(of: 0).purged
        run.run(milliseconds: 900)
        expect(leader.disk.mark(of: 0).purged > mark, otherwise: "a late sweep has stopped the purges")
        late.disk.delaysBackgroundWork = false
        run.run(milliseconds: 800)
        expect(stored(on: leader) != nil, otherwise: "a tombstone was purged within gc grace of its expiry")
        run.wait(until: "the tombstone is purged") { run.nodes.allSatisfy { stored(on: $0) == nil } }
    }

    func expiryBesideFence() {
        create()
        put(city: 1, .seconds(1))
        run.network.holds = { [a] in $0.from == a.index ? $0.isPut : $0.to == a.index && !$0.isHeartbeat }
        let change = beginChange(city: 2, .seconds(60), at: a)
        run.run(milliseconds: 1_600)
        expect(get(at: b) == .noItem, otherwise: "an item that is due was found")
        run.network.holds = nil
        run.network.release()
        _ = wait(for: change)
        expect(get(at: b) == .noItem, otherwise: "an item was extended after it had been absent")
    }

    func expiryAfterSettling() {
        create()
        put(city: 1, .seconds(60))
        let (before, place) = (stored(on: a), RowPlace(table: table(at: a).id, key: IndexedTable.key(0)))
        a.store?.submit(fence: nextVersion(0), at: place) { _ in }
        run.wait(until: "the fence is settled") { stored(on: a)?.version != before?.version }
        expect(stored(on: a)?.expiry == before?.expiry, otherwise: "a settled item has lost its expiry")
    }

    func receiptsAfterManyChanges() {
        for number in 0..<100 { run.wait(for: run.item.append("\(number)", at: run.nodes[number % 3])) }
        run.replaceDisk(of: c)
        run.wait(until: "the disk is recovered") { c.member.map { !$0.isRecovering && $0.record != nil } ?? false }
        for node in run.nodes { node.clock.jump(byMilliseconds: 540_000) }
        run.run(milliseconds: 1_000)
        for number in 0..<100 {
            let request = run.item.appendAlso("\(number)", at: c)
            run.wait(for: request)
            guard case .repeated? = request.answer else {
                return run.checker.fail("a repeated request was not recognised")
            }
        }
        expect(run.item.stored(on: c)?.lineage?.steps.count ?? 0 < 50, otherwise: "a lineage keeps growing")
        for node in run.nodes { node.clock.jump(byMilliseconds: 120_000) }
        run.wait(until: "the receipts have expired") { run.nodes.allSatisfy(\.disk.expiries.isEmpty) }
    }
}
