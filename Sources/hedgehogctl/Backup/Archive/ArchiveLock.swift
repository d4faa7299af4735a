internal import Backups
internal import Control

#if canImport(Glibc)
internal import Glibc
#else
internal import Darwin
#endif
#if canImport(FoundationEssentials)
internal import FoundationEssentials
#else
internal import Foundation
#endif

/// The lock of an archive's folder, which lasts until this process ends. Its file holds notes for the next process on
/// this machine. They only save work, so a lost or damaged file does no harm.
struct ArchiveLock: Sendable {
    struct Notes: Codable, Sendable {
        /// The remote of the last process, without its secrets.
        var remote: String?
        /// When `--once` has last begun to read all files back, by this machine's clock.
        var checkedAtMilliseconds: UInt64?
        /// The points that `--once` has left stored, in a folder without damage.
        var stored: StoredPoints?
        var setback: ThinningSetback?
    }

    private static let maximumNotesBytes: Int = 1 << 20

    let folder: DiskFolder
    private let descriptor: Int32

    /// Makes the folder if it is absent.
    init(folder given: String) throws {
        guard mkdir(given, 0o700) == 0 || errno == EEXIST, let path = absolutePath(given) else {
            throw ControlFailure.unwritableFile(given, reason: String(cString: strerror(errno)))
        }
        folder = DiskFolder(path)
        if try folder.size(of: ArchiveKeeper.lockFile) == nil { try ArchiveKeeper.requireArchive(in: folder) }
        let file = path + "/" + ArchiveKeeper.lockFile
        descriptor = open(file, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0o600)
        guard descriptor >= 0, flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
            guard errno == EWOULDBLOCK else {
                throw ControlFailure.unwritableFile(file, reason: String(cString: strerror(errno)))
            }
            throw BackupFailure.foreign("another agent uses \(path); stop that one first, or leave it running")
        }
        folder.giveToOwner([ArchiveKeeper.lockFile])
    }

    func readNotes() -> Notes {
        var bytes = [UInt8](repeating: 0, count: Self.maximumNotesBytes)
        let count = pread(descriptor, &bytes, bytes.count, 0)
        return (try? JSONDecoder().decode(Notes.self, from: Data(bytes[..<max(count, 0)]))) ?? Notes()
    }

    /// A failure leaves no notes, and so only causes more work.
    func write(_ notes: Notes) {
        guard ftruncate(descriptor, 0) == 0, let text = try? JSONEncoder().encode(notes) else { return }
        _ = pwrite(descriptor, Array(text), text.count, 0)
    }

    /// Whether a file was added, removed or renamed since the notes were written.
    var hasNewNames: Bool { isNewerThanNotes(folder.path) }

    /// Whether a file was written since the notes were. This asks for each file.
    func hasRewrittenFiles() throws -> Bool {
        try folder.files().keys.contains { isNewerThanNotes(folder.path + "/" + $0) }
    }

    private func isNewerThanNotes(_ path: String) -> Bool {
        var notes = stat()
        var other = stat()
        guard fstat(descriptor, &notes) == 0, stat(path, &other) == 0 else { return true }
        return other.changeTime > notes.changeTime
    }
}

extension stat {
    /// Unlike the time of the last write, no program can set this one.
    fileprivate var changeTime: (seconds: Int, nanoseconds: Int) {
        #if canImport(Glibc)
        (st_ctim.tv_sec, st_ctim.tv_nsec)
        #else
        (st_ctimespec.tv_sec, st_ctimespec.tv_nsec)
        #endif
    }
}
