internal import Backups
internal import Base
internal import Control
internal import Reactor

/// Uploads, thins and checks the archive on a thread of its own, so that a slow remote delays no point.
final class ArchiveUpkeep {
    /// The state that this work shares with the thread that makes the points.
    struct Shared: Sendable {
        /// The times at the newest snapshot of this process.
        var clocks: ArchiveKeeper.Clocks?
        var hasNewPoint: Bool = false
        /// Whether the maker of points has met damage, so that all files are to be checked now.
        var suspectsDamage: Bool = false
        var isEnding: Bool = false
        /// The archive as it was last seen where the operator wants it.
        var stored: ArchiveIndex?
        var damagedFiles: Int = 0
        /// Whether the cluster is due a report.
        var hasChanged: Bool = false
        var fatal: BackupFailure?
    }

    private let settings: ArchiveSettings
    private let shared: Locked<Shared>
    private let keeper: ArchiveKeeper
    private var clockProblem: String?
    /// The monotonic time at which long work gave way to new points; nil once it has gone on.
    private var gaveWayAtMilliseconds: UInt64?
    private var givesWayFromMilliseconds: UInt64 = 0

    init(_ settings: ArchiveSettings, _ shared: Locked<Shared>) {
        self.settings = settings
        self.shared = shared
        keeper = settings.makeKeeper()
        keeper.interlude = { [unowned self] in if isEnding { throw ControlFailure.interrupted } }
        keeper.takeNewPoint = { [unowned self] in takeNewPoint() }
        keeper.onStored = { stored in
            shared.withLock {
                if $0.stored?.points != stored.points { $0.hasChanged = true }
                $0.stored = stored
            }
        }
    }

    private var isEnding: Bool { Interruption.hasCome || shared.withLock { $0.isEnding } }

    private var hasNewPoint: Bool { shared.withLock { $0.hasNewPoint } }

    /// After new points have passed, long work gets as much time as they took. [Otherwise: an upload takes longer than
    /// an interval, and a merge advances by one page for each.]
    private func takeNewPoint() -> Bool {
        let now = monotonicMilliseconds()
        if let began = exchange(&gaveWayAtMilliseconds, with: nil) {
            givesWayFromMilliseconds = now + (now - began)
        }
        guard now >= givesWayFromMilliseconds, shared.withLock({ exchange(&$0.hasNewPoint, with: false) }) else {
            return false
        }
        gaveWayAtMilliseconds = now
        return true
    }

    func runUntilEnd() {
        while !isEnding {
            let next = monotonicMilliseconds() + settings.intervalMilliseconds * 2
            attempt(store)
            var isCheckDue = true
            repeat {
                if isCheckDue {
                    isCheckDue = false
                    attempt { isCheckDue = try check() }
                }
                Terminal.wait(milliseconds: 20)
            } while !isEnding && !hasNewPoint && monotonicMilliseconds() < next
        }
    }

    private func attempt(_ work: () throws -> Void) {
        gaveWayAtMilliseconds = nil
        do {
            try work()
        } catch BackupFailure.foreign(let reason) {
            shared.withLock {
                $0.fatal = .foreign(reason)
                $0.isEnding = true
            }
        } catch {
            if !isEnding { Output.complain(printable("\(error)") + "; the points stay in the folder") }
        }
    }

    /// Uploads the new points, and then thins the archive.
    func store() throws {
        try upload()
        guard let clocks = shared.withLock({ $0.clocks }) else { return }
        if let problem = clocks.problem, clockProblem == nil { Output.complain("thinning pauses, because \(problem)") }
        clockProblem = clocks.problem
        if try keeper.thin(to: settings.retention, clocks) > 0 { try upload() }
    }

    /// Returns whether more files are due.
    func check() throws -> Bool {
        if shared.withLock({ exchange(&$0.suspectsDamage, with: false) }) { keeper.forgetChecks() }
        let isMoreDue = try keeper.check(
            everyMilliseconds: settings.checkMilliseconds, monotonicMilliseconds: monotonicMilliseconds())
        let damaged = ArchiveIndex(try settings.folder.files()).faultCount
        shared.withLock {
            if $0.damagedFiles != damaged { $0.hasChanged = true }
            $0.damagedFiles = damaged
        }
        return isMoreDue
    }

    private func upload() throws {
        shared.withLock { $0.hasNewPoint = false }
        // A report without new points still keeps the registration from lapsing.
        defer { shared.withLock { $0.hasChanged = true } }
        try keeper.upload()
    }
}

func monotonicMilliseconds() -> UInt64 { EventLoop.monotonicNanoseconds() / 1_000_000 }
