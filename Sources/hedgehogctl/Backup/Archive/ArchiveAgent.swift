internal import Authentication
internal import Backups
internal import Base
internal import Control
internal import Model
internal import Reactor
internal import Recording

/// Makes a restore point at each interval, and reports to the cluster which points are stored.
final class ArchiveAgent {
    /// The longest pause after a point that has failed quickly.
    private static let retryMilliseconds: UInt64 = 5_000
    /// The pause after a failed point is at least this multiple of its duration. [Otherwise: the agent's disk is full,
    /// and it reads the cluster's items again and again.]
    private static let pauseFactor: UInt64 = 4

    private let session: Session
    private let secret: ClusterSecret?
    private let settings: ArchiveSettings
    private let maker: PointMaker
    private let shared: Locked<ArchiveUpkeep.Shared> = Locked(ArchiveUpkeep.Shared())
    private var status: ArchiveStatus
    /// The node that has served the last point; nil before the first. Only its cluster gets reports.
    private var server: ServerAddress?
    private var members: [ServerAddress] = []
    /// The monotonic time before which no point begins, because the last ones have read all items.
    private var pauseEndMilliseconds: UInt64 = 0

    init(_ session: Session, _ settings: ArchiveSettings, secret: ClusterSecret?) {
        self.session = session
        self.settings = settings
        self.secret = secret
        maker = PointMaker(settings.folder)
        status = ArchiveStatus(sinceMilliseconds: 0, intervalMilliseconds: settings.intervalMilliseconds)
        status.location = settings.location
    }

    /// Makes one point, and throws unless it is stored where the operator wants it.
    func runOnce() throws {
        Interruption.watch()
        try settings.makeKeeper().open()
        let upkeep = ArchiveUpkeep(settings, shared)
        do {
            try makePoint()
        } catch BackupFailure.unwritable(let path, let reason) {
            // Thinning may make room for the next run.
            try? upkeep.store()
            throw BackupFailure.unwritable(path, reason: reason)
        }
        defer { report() }
        try upkeep.store()
        let index = ArchiveIndex(try settings.folder.files())
        shared.withLock { $0.damagedFiles = index.faultCount }
    }

    /// Returns when the user ends the program. Throws only if going on cannot help, or could do harm.
    func run() throws {
        Interruption.watch()
        try settings.makeKeeper().open()
        guard let thread = WorkerThread({ [settings, shared] in ArchiveUpkeep(settings, shared).runUntilEnd() }) else {
            throw ControlFailure.notCarriedOut("no thread can be started")
        }
        defer {
            shared.withLock { $0.isEnding = true }
            thread.join()
        }
        var due = monotonicMilliseconds()
        while !Interruption.hasCome {
            if let failure = shared.withLock({ $0.fatal }) { throw failure }
            if shared.withLock({ exchange(&$0.hasChanged, with: false) }) { report() }
            if monotonicMilliseconds() >= due { due = extended(try attemptPoint()) }
            Terminal.wait(milliseconds: 20)
        }
    }

    /// Delays the next attempt until the pause after repeated comparisons has ended.
    private func extended(_ due: UInt64) -> UInt64 {
        guard pauseEndMilliseconds > max(due, monotonicMilliseconds()) else { return due }
        let seconds = pauseEndMilliseconds.subtractingToZero(monotonicMilliseconds()) / 1_000 + 1
        Output.complain("the next point waits \(seconds) s, because several in a row had to read all items")
        return pauseEndMilliseconds
    }

    /// Returns the time of the next attempt.
    private func attemptPoint() throws -> UInt64 {
        let began = monotonicMilliseconds()
        do {
            try makePoint()
            return began + settings.intervalMilliseconds
        } catch {
            if case BackupFailure.foreign = error { throw error }
            if server == nil, (error as? ControlFailure)?.isDenial == true { throw error }
            if case BackupFailure.damaged = error { shared.withLock { $0.suspectsDamage = true } }
            if !Interruption.hasCome { Output.complain("no point was made: " + printable("\(error)")) }
            let now = monotonicMilliseconds()
            let least = min(settings.intervalMilliseconds, Self.retryMilliseconds)
            return now + (error is BackupFailure ? max(least, (now - began) * Self.pauseFactor) : least)
        }
    }

    private func makePoint() throws {
        let began = monotonicMilliseconds()
        let snapshot = try takeSnapshot()
        let progress = TransferProgress()
        defer { progress.end() }
        do {
            guard let changes = SnapshotChanges(snapshot) else {
                throw ControlFailure.invalidAnswer("it has no outline")
            }
            // Thinning must not wait for a point, which a full disk prevents.
            if try maker.newestManifest()?.cluster == changes.outline.cluster {
                let clocks = ArchiveKeeper.Clocks(changes.outline, ownMilliseconds: EventLoop.wallMilliseconds())
                shared.withLock { $0.clocks = clocks }
            }
            changes.onProgress = { if monotonicMilliseconds() > began + 1_000 { progress.show($0, share: nil) } }
            defer {
                let now = monotonicMilliseconds()
                pauseEndMilliseconds = now + (now - began) * maker.pauseFactor
            }
            let (link, manifest) = try maker.make(from: changes)
            server = snapshot.node
            members = snapshot.addresses.compactMap { try? ServerAddress(parsing: snapshot.node.scheme + "://" + $0) }
            status.durationMilliseconds = monotonicMilliseconds() - began
            status.comparisons = manifest.comparisons
            shared.withLock { $0.hasNewPoint = true }
            progress.end()
            try? show(link, manifest)
        } catch {
            _ = try? snapshot.end()
            throw error
        }
    }

    /// Asks the node of the last point, then those that the user has named, and then the other members.
    private func takeSnapshot() throws -> BackupSnapshot {
        let cluster = try maker.newestManifest()?.cluster
        var asked: [ServerAddress] = []
        var reasons: [String] = []
        for node in [server].compactMap(\.self) + session.addresses + members where !asked.contains(node) {
            if Interruption.hasCome { throw ControlFailure.interrupted }
            asked.append(node)
            let call = Call.snapshot("point", secret: secret) {
                $0.member("status", status.hex)
                if let cluster { $0.member("cluster", cluster) }
            }
            do {
                return try BackupSnapshot(
                    session, at: node, secret: secret, answer: session.answer(to: call, at: node).body)
            } catch let obstacle as BackupSnapshot.Obstacle {
                reasons.append("\(node): \(obstacle.reason)")
            } catch ControlFailure.refused(let refusal) where [400, 404].contains(refusal.status) {
                reasons.append("\(node): the node is older than version 0.4.0; upgrade all members first")
            } catch let failure as ControlFailure where !failure.isDenial {
                reasons.append("\(node): \(failure)")
            }
        }
        throw ControlFailure.notCarriedOut("no node takes a snapshot (\(reasons.joined(separator: "; ")))")
    }

    private func show(_ link: ArchiveLink, _ manifest: PointManifest) throws {
        let rows = manifest.part?.rows ?? 0
        let bytes = manifest.part?.bytes ?? 0
        let json = JSONWriter.line {
            $0.member("point", link.number)
            $0.member("at", WrittenTime.timestamp(link.momentMilliseconds))
            $0.member("rows", rows)
            $0.member("bytes", bytes)
            $0.member("duration_ms", status.durationMilliseconds)
            $0.array("missing", manifest.missing) { $0.text($1) }
            if let doubt = manifest.doubt { $0.member("full_comparison", doubt) }
        }
        try session.show(json) {
            var line = "point \(link.number) at \(link.momentText): \(rows) \(rows == 1 ? "row" : "rows"), "
            line += "\(sizeText(bytes)), \(status.durationMilliseconds) ms"
            if !manifest.missing.isEmpty { line += "; without \(manifest.missing.joined(separator: ", "))" }
            if let doubt = manifest.doubt { line += "; all items were read, because \(doubt)" }
            return (printable(line) + "\n").utf8
        }
        try session.output.flush()
    }

    private func report() {
        guard let server else { return }
        let state = shared.withLock { $0 }
        status.damagedFiles = UInt64(state.damagedFiles)
        if let stored = state.stored {
            status.moments = stored.sampledMoments(atMost: ArchiveStatus.maximumMoments)
            status.bytes = UInt64(stored.points.last(where: stored.isRestorable).map(stored.bytes) ?? 0)
        }
        do {
            _ = try session.answer(
                to: .snapshot("report", secret: secret) { $0.member("status", status.hex) }, at: server)
        } catch {
            Output.complain("the cluster has not noted the newest point: \(error)")
        }
    }
}

extension ArchiveStatus {
    fileprivate var hex: String { String(decoding: encoded.hexDigits, as: UTF8.self) }
}

extension ArchiveLink {
    /// The moment in this machine's zone. It is rounded up, so that `--at` with this text chooses this point.
    var momentText: String { LocalZone.system.text(momentMilliseconds + 999) }
}
