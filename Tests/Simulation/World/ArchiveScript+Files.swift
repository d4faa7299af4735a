internal import Backups

// These scripts aim at the agent's files, and so take their points from a `PlainCluster`.
extension ArchiveScript {
    private func withAgent(bucket: MemoryFolder?, _ steps: (PlainAgent) throws -> Void) {
        do {
            let agent = try PlainAgent(PlainCluster(), bucket: bucket)
            agent.spans.allMilliseconds = 3_600_000
            agent.cluster.create("t")
            try agent.start()
            try steps(agent)
        } catch {
            base.run.checker.fail("the agent has failed: \(error)")
        }
    }

    /// Each point writes one item, and deletes one of an earlier hour.
    private func makePoints(_ steps: Range<Int>, by agent: PlainAgent) throws {
        for step in steps {
            agent.cluster.set(step, to: step, in: "t")
            agent.cluster.set(step - 4, to: nil, in: "t")
            try agent.makePoint(afterMinutes: 20)
        }
    }

    private func expectSound(_ places: MemoryFolder..., of agent: PlainAgent) {
        for case let problem? in places.map({ agent.problem(in: $0) }) { base.run.checker.fail(problem) }
    }

    func thin() {
        let bucket = MemoryFolder()
        withAgent(bucket: bucket) { agent in
            try makePoints(0..<1, by: agent)
            agent.remote?.filesLeft = 2
            base.expect((try? agent.store()) == nil, otherwise: "an upload succeeds although its remote has died")
            expectSound(bucket, of: agent)
            try agent.start()
            try makePoints(1..<15, by: agent)
            try agent.keeper.upload()

            try agent.store(ownMilliseconds: agent.cluster.nowMilliseconds - 86_400_000)
            base.expect(agent.index.points.count == 15, otherwise: "a clock that is not trusted has erased points")

            var corrupted: Set<String> = []
            agent.remote?.corrupts = { corrupted.insert($0).inserted }
            try? agent.store()
            expectSound(agent.folder, bucket, of: agent)
            agent.remote?.corrupts = { _ in false }
            try agent.store()
            expectSound(agent.folder, bucket, of: agent)
            base.expect(agent.index.points.count < 15, otherwise: "nothing was thinned")
            base.expect(agent.folder.files() == bucket.files(), otherwise: "the remote differs from the folder")
        }
    }

    func replaceAgent() {
        let bucket = MemoryFolder()
        withAgent(bucket: bucket) { old in
            try makePoints(0..<3, by: old)
            try old.store()
            let new = try PlainAgent(old.cluster, bucket: bucket)
            new.expected = old.expected
            try new.start()
            old.cluster.set(9, to: 9, in: "t")
            let point = try new.makePoint()
            base.expect(point.link.number == 4 && point.manifest.doubt == nil, otherwise: "a new agent begins anew")
            try new.store()
            let files = bucket.files()
            try makePoints(3..<15, by: old)
            try? old.store()
            base.expect(bucket.files() == files, otherwise: "a replaced agent has changed the remote")
            expectSound(bucket, of: new)
        }
    }

    func damageFile() {
        withAgent(bucket: nil) { agent in
            try makePoints(0..<3, by: agent)
            agent.folder.contents[agent.index.points[1].rowsFile]?.bytes[9] ^= 1
            try agent.keeper.check(everyMilliseconds: 1, monotonicMilliseconds: 1)
            let isReported = agent.warnings.contains { $0.hasSuffix("the points 2 to 3 depend on it") }
            base.expect(isReported, otherwise: "a damaged file is not reported with its points: \(agent.warnings)")
            let newest = try agent.makePoint().link
            if let problem = agent.problem(in: agent.folder, among: { $0 == newest }) { base.run.checker.fail(problem) }
        }
    }
}

// The slips of operators and clocks.
extension ArchiveScript {
    private static let dayMinutes: UInt64 = 24 * 60

    private func forgetRetention() {
        let bucket = MemoryFolder()
        withAgent(bucket: bucket) { old in
            old.intervalMilliseconds = 10 * Self.dayMinutes * 60_000
            old.spans.dailyMilliseconds = 365 * Self.dayMinutes * 60_000
            for _ in 0..<6 { try old.makePoint(afterMinutes: 10 * Self.dayMinutes) }
            try old.store()
            let new = try PlainAgent(old.cluster, bucket: bucket)
            try new.start()
            try new.makePoint(afterMinutes: 60)
            try new.store()
            base.expect(new.index.points.first?.number == 1, otherwise: "an agent without options has erased points")
        }
    }

    private func pauseForWeeks() {
        withAgent(bucket: nil) { agent in
            try makePoints(0..<3, by: agent)
            try agent.makePoint(afterMinutes: 37 * Self.dayMinutes)
            try agent.store()
            base.expect(agent.index.points.count == 4, otherwise: "one reading of the clock has erased points")
        }
    }

    /// The clock was ahead, so the log counts its positions up from there, in both lives of the directory.
    private func returnToCopy() {
        withAgent(bucket: nil) { agent in
            let cluster = agent.cluster
            cluster.nowMilliseconds += 7_200_000
            cluster.set(0, to: 0, in: "t")
            cluster.nowMilliseconds -= 7_200_000
            let copy = cluster.disk
            for life in 1...2 {
                cluster.restart(from: copy)
                for key in 0..<3 * life { cluster.set(10 * life + key, to: key, in: "t") }
                try agent.makePoint()
            }
            expectSound(agent.folder, of: agent)
        }
    }

    private func missChange() {
        withAgent(bucket: nil) { agent in
            try makePoints(0..<2, by: agent)
            agent.cluster.isLogging = false
            agent.cluster.set(7, to: 7, in: "t")
            agent.cluster.isLogging = true
            agent.cluster.set(8, to: 8, in: "t")
            let point = try agent.makePoint(afterMinutes: 7 * Self.dayMinutes)
            base.expect(point.missedItems == 1, otherwise: "a change that no log has named is not reported")
            expectSound(agent.folder, of: agent)
        }
    }

    private func cutSecondUpload() {
        let bucket = MemoryFolder()
        withAgent(bucket: bucket) { agent in
            try makePoints(0..<15, by: agent)
            agent.remote?.refusesReads = true
            agent.remote?.cuts = { bucket.contents[$0] != nil }
            for _ in 0..<2 { try? agent.store() }
            expectSound(bucket, of: agent)
        }
    }

    func slip() {
        forgetRetention()
        pauseForWeeks()
        returnToCopy()
        missChange()
        cutSecondUpload()
    }
}
