import Base
import Foundation
import Model
import Testing

@testable import Storage

@Suite struct SnapshotEndTests {
    @Test("A snapshot ends after a minute without a read, also in a store that has failed", arguments: [false, true])
    func abandoned(hasFailed: Bool) throws {
        let store = try IdleCommitter()
        defer { store.close() }
        let committer = store.committer
        let hold = CommitHold(token: 7)
        hold.end()
        let before = monotonicNanoseconds()
        committer.takeSnapshot(and: hold)
        let minute = SnapshotLimits.idleMilliseconds * 1_000_000
        if hasFailed {
            let directory = committer.engine.directory
            try FileManager.default.moveItem(atPath: directory, toPath: directory + ".away")
        }
        committer.tick(nowNanoseconds: before + minute)
        #expect((committer.health.fault != nil) == hasFailed)
        #expect(store.database.backupSnapshots.count == 1)
        committer.tick(nowNanoseconds: monotonicNanoseconds() + minute + 1)
        #expect(store.database.backupSnapshots.count == 0)
    }
}
