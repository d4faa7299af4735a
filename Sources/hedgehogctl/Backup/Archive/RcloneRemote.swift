internal import Backups
internal import Control

#if canImport(Glibc)
internal import Glibc
#else
internal import Darwin
#endif

/// A remote that rclone reaches. Its settings and credentials are those of rclone, in its file or in the environment.
final class RcloneRemote: ArchiveRemote {
    /// With these, a dead remote fails within a minute or so. The agent tries again with the next point.
    private static let options: [String] = [
        "--contimeout=10s", "--timeout=60s", "--retries=1", "--low-level-retries=3", "--ask-password=false", "--quiet",
    ]
    private static let folderNotFound: Int32 = 3

    var whileWaiting: () throws -> Void = { if Interruption.hasCome { throw ControlFailure.interrupted } }
    private let place: String
    private let folder: String

    /// Requires: `folder` is an absolute path, which rclone cannot take for a remote.
    init(_ place: String, folder: String) {
        self.place = place
        self.folder = folder
    }

    /// Whether a text has the form of a remote, as in `s3:bucket/hedgehog`.
    static func isRemote(_ text: String) -> Bool {
        text.prefix { $0 != "/" }.contains(":") || text.hasPrefix(":") || hasParameters(text) && text.contains(":")
    }

    /// Whether the name of a remote has settings, as in `s3,secret_access_key=...:bucket`, which must not be shown.
    static func hasParameters(_ text: String) -> Bool {
        text.dropFirst().prefix { $0 != ":" && $0 != "/" }.contains(",")
    }

    var name: String { Self.hasParameters(place) ? place.prefix { $0 != "," } + ",..." : place }

    func files() throws -> [String: Int] {
        let listing = try run(["lsf", "--files-only", "--format=sp", "--separator= "], [place], mayBeAbsent: true)
        var sizes: [String: Int] = [:]
        for line in listing.split(separator: "\n") {
            let fields = line.split(separator: " ", maxSplits: 1)
            guard fields.count == 2, let size = Int(fields[0]) else { continue }
            sizes[String(fields[1])] = size
        }
        return sizes
    }

    func upload(_ names: [String]) throws { try copy(names, from: folder, to: place) }

    func download(_ names: [String]) throws { try copy(names, from: place, to: folder) }

    func compare(_ names: [String]) throws {
        try run(["check", "--download", "--one-way"], [folder, place], on: names)
    }

    func remove(_ names: [String]) throws { try run(["delete"], [place], on: names) }

    private func copy(_ names: [String], from source: String, to target: String) throws {
        try run(["copy", "--no-traverse", "--ignore-times", "--transfers=8"], [source, target], on: names)
    }

    private func run(_ command: [String], _ places: [String], on names: [String]) throws {
        guard !names.isEmpty else { return }
        _ = try run(command + ["--files-from-raw=-"], places, input: names.map { $0 + "\n" }.joined())
    }

    private func run(_ command: [String], _ places: [String], input: String = "", mayBeAbsent: Bool = false) throws
        -> String
    {
        let child: ChildProcess
        do {
            let arguments: [String] = ["rclone"] + command + Self.options + ["--"] + places
            child = try ChildProcess(running: arguments, input: input, whileWaiting: whileWaiting)
        } catch let failure as ChildProcess.StartFailure {
            let reason =
                failure.code == ENOENT ? "it is not in the PATH; install it" : String(cString: strerror(failure.code))
            throw BackupFailure.remote(name, reason: "rclone cannot be started: \(reason)")
        }
        if child.exitCode == 0 { return child.output }
        if child.exitCode == Self.folderNotFound, mayBeAbsent { return "" }
        let reason = child.errors.split(separator: "\n").last.map(String.init) ?? "exit code \(child.exitCode)"
        let shown = Self.hasParameters(place) ? "exit code \(child.exitCode)" : reason
        throw BackupFailure.remote(name, reason: "rclone \(command[0]): \(shown)")
    }
}
