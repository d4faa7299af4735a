internal import Backups
internal import Control
internal import Recording

#if canImport(Glibc)
internal import Glibc
#else
internal import Darwin
#endif

/// Reads an archive in a folder or at a remote. It changes neither, and works beside their agent.
final class ArchiveReader {
    enum Choice {
        /// The last point without known damage.
        case newest
        /// The last point that is not after this time.
        case time(milliseconds: UInt64)
        case number(UInt64)
    }

    /// How often the files are listed while thinning replaces those that were to be read.
    private static let attempts: Int = 3

    private(set) var index: ArchiveIndex
    private let place: String
    private let isRemote: Bool

    /// Returns nil if `place` is no remote, and no folder with an archive.
    init?(_ place: String) throws {
        self.place = place
        isRemote = absolutePath(place) == nil && RcloneRemote.isRemote(place)
        index = ArchiveIndex([:])
        guard isRemote || absolutePath(place + "/" + BackupManifest.fileName) == nil else { return nil }
        index = isRemote ? try list() : (try? list()) ?? index
        guard !index.links.isEmpty else {
            guard isRemote else { return nil }
            throw ControlFailure.notCarriedOut("there is no point of an archive at \(remote(into: "/").name)")
        }
    }

    private func remote(into folder: String) -> RcloneRemote { RcloneRemote(place, folder: folder) }

    private func list() throws -> ArchiveIndex {
        ArchiveIndex(isRemote ? try remote(into: "/").files() : try DiskFolder(place).files())
    }

    func open(_ choice: Choice) throws -> (link: ArchiveLink, chain: PointChain) {
        try repeating {
            let link = try point(choice)
            let links = index.chain(to: link)
            return try reading(links) { folder, scratch in
                let progress = TransferProgress()
                defer { progress.end() }
                let chain = try PointChain(links, in: folder, scratch: scratch) {
                    if Interruption.hasCome { throw ControlFailure.interrupted }
                    if links.count > 100 { progress.show("merging the files of \(links.count) points") }
                }
                return (link, chain)
            }
        }
    }

    /// Reads all files, and returns a sentence about each that is damaged or missing.
    func findDamage() throws -> [String] {
        try repeating {
            let problems = try reading(index.points) { folder, _ in try damage(in: folder) }
            if !problems.isEmpty, try hasLostFiles() { throw BackupFailure.damaged(problems[0]) }
            return problems
        }
    }

    private func damage(in folder: DiskFolder) throws -> [String] {
        let progress = TransferProgress(unit: "points verified")
        defer { progress.end() }
        let total = Double(max(index.points.reduce(0) { $0 + index.bytes(of: $1) }, 1))
        var problems: [String] = []
        var bytes = 0
        for (count, link) in index.points.enumerated() {
            let reason = try link.damage(in: folder) {
                if Interruption.hasCome { throw ControlFailure.interrupted }
                progress.show(count, share: Double(bytes) / total)
            }
            bytes += index.bytes(of: link)
            let lacksParent = link.parent != nil && index.parent(of: link) == nil
            guard let reason = reason ?? (lacksParent ? "the link before \(link.manifestFile) is missing" : nil) else {
                continue
            }
            problems.append("\(reason); \(index.dependents(of: link))")
        }
        return problems
    }

    private func point(atMilliseconds time: UInt64) throws -> ArchiveLink {
        let candidates = index.ambiguousPoints(atMilliseconds: time).map { "--point \($0.number) (\($0.momentText))" }
        guard candidates.isEmpty else {
            throw ControlFailure.notCarriedOut(
                "that time is ambiguous, because the cluster's clocks have stepped back over it, and a point from "
                    + "after the step may have later writes; in place of --at, give "
                    + candidates.joined(separator: " or "))
        }
        if let link = index.point(atMilliseconds: time) { return link }
        let oldest = index.points.first.map { "; the oldest is of \($0.momentText)" } ?? ""
        throw ControlFailure.notCarriedOut("the archive has no point at or before that time" + oldest)
    }

    private func point(numbered number: UInt64) throws -> ArchiveLink {
        if let link = index.points.last(where: { $0.number == number }) { return link }
        throw ControlFailure.notCarriedOut(
            "the archive has no point \(number); `hedgehogctl archive list` shows its points")
    }

    private func point(_ choice: Choice) throws -> ArchiveLink {
        let link: ArchiveLink
        switch choice {
        case .newest: link = try index.points.last(where: index.isRestorable) ?? point(atMilliseconds: .max)
        case .time(let time): link = try point(atMilliseconds: time)
        case .number(let number): link = try point(numbered: number)
        }
        guard index.chain(to: link).first?.parent == nil else {
            throw ControlFailure.notCarriedOut(
                "the point of \(link.momentText) cannot be restored, because files on which it builds are missing; "
                    + "`hedgehogctl archive list` shows the others")
        }
        return link
    }

    /// Lists the files again, and returns whether any has gone.
    private func hasLostFiles() throws -> Bool {
        let earlier = index
        index = try list()
        return earlier.links.contains { index.files[$0.manifestFile] == nil }
    }

    private func repeating<Value>(_ work: () throws -> Value) throws -> Value {
        for _ in 1..<Self.attempts {
            let listed = index.links
            do {
                return try work()
            } catch BackupFailure.damaged(let reason) {
                guard try index.links != listed || hasLostFiles() else { throw BackupFailure.damaged(reason) }
            }
        }
        return try work()
    }

    /// Passes `work` the folder with the files of the links, and a temporary one. Files that it opens outlast both.
    private func reading<Value>(
        _ links: [ArchiveLink], _ work: (_ folder: DiskFolder, _ scratch: DiskFolder) throws -> Value
    ) throws -> Value {
        Interruption.watch()
        defer { Interruption.stopWatching() }
        let parent = getenv("TMPDIR").map { String(cString: $0) }.flatMap(absolutePath) ?? "/tmp"
        let scratch = DiskFolder("\(parent)/hedgehogctl-\(String(UInt64.random(in: 0 ... .max), radix: 16))")
        try makePrivateFolder(scratch.path)
        defer {
            for name in ((try? scratch.files()) ?? [:]).keys { try? scratch.remove(name) }
            rmdir(scratch.path)
        }
        guard isRemote else { return try work(DiskFolder(place), scratch) }
        try download(links, into: scratch)
        return try work(scratch, scratch)
    }

    private func download(_ links: [ArchiveLink], into folder: DiskFolder) throws {
        let progress = TransferProgress()
        defer { progress.end() }
        let total = max(links.reduce(0) { $0 + index.bytes(of: $1) }, 1)
        func text() -> String {
            let bytes = min((try? folder.files().values.reduce(0, +)) ?? 0, total)
            return "\(TransferProgress.bar(Double(bytes) / Double(total)))  downloading \(sizeText(total))"
        }
        let remote = remote(into: folder.path)
        remote.whileWaiting = {
            if Interruption.hasCome { throw ControlFailure.interrupted }
            progress.show(text())
        }
        try remote.download(index.files(of: links))
    }
}
