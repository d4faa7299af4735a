internal import Backups
internal import Control

#if canImport(Glibc)
internal import Glibc
#else
internal import Darwin
#endif

/// The settings that both threads of the agent use.
struct ArchiveSettings: Sendable {
    let folder: DiskFolder
    let remote: String?
    let intervalMilliseconds: UInt64
    let retention: ArchiveRetention
    let checkMilliseconds: UInt64

    /// The place that the cluster shows to those who want to restore.
    var location: String { remote.flatMap { RcloneRemote.hasParameters($0) ? nil : $0 } ?? folder.path }

    func makeKeeper() -> ArchiveKeeper {
        let keeper = ArchiveKeeper(folder, remote: remote.map { RcloneRemote($0, folder: folder.path) })
        keeper.interlude = { if Interruption.hasCome { throw ControlFailure.interrupted } }
        keeper.warn = { Output.complain(printable($0)) }
        return keeper
    }

    /// Makes the folder if it is absent, and locks it until this process ends.
    static func lockedFolder(_ given: String) throws -> DiskFolder {
        guard mkdir(given, 0o700) == 0 || errno == EEXIST, let path = absolutePath(given) else {
            throw ControlFailure.unwritableFile(given, reason: String(cString: strerror(errno)))
        }
        let folder = DiskFolder(path)
        try ArchiveKeeper.requireArchive(in: folder)
        let lock = path + "/" + ArchiveKeeper.lockFile
        let descriptor = open(lock, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0, flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
            guard errno == EWOULDBLOCK else {
                throw ControlFailure.unwritableFile(lock, reason: String(cString: strerror(errno)))
            }
            throw BackupFailure.foreign("another agent uses \(path); stop that one first, or leave it running")
        }
        return folder
    }
}

/// Returns nil if there is no such file or folder.
func absolutePath(_ path: String) -> String? {
    guard let resolved = realpath(path, nil) else { return nil }
    defer { free(resolved) }
    return String(cString: resolved)
}
