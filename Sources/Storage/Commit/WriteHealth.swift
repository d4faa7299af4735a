internal import Cluster

/// Decides whether the commit thread may write. Writes are refused for two kinds of reasons: a condition of the file
/// system, such as a full disk, until it has passed; and a failure of the database, until it has been reopened.
struct WriteHealth {
    private let directory: String
    private(set) var disk: DiskSpaceMonitor
    /// The reason why writes are refused after a write, a flush or a compaction has failed; nil while the database
    /// works. After a failure RocksDB refuses writes until it is reopened, and its log may end in the middle of a
    /// batch.
    private(set) var fault: WriteRefusal?
    /// The error message of the last failure of the disk or of RocksDB; nil if nothing has failed since the store was
    /// opened.
    private(set) var lastFailure: String?
    private var reopening = ReopeningSchedule()
    /// Whether reopening the failed database could have succeeded when the file system was last checked: the data
    /// directory was in place, writable, and had room.
    private var hadChance = true
    private var reportedState = StoreState.writable

    /// Begins to watch whether the database in `directory`, which has just been opened, can be written to.
    init(directory: String, disk: DiskSpaceMonitor) {
        self.directory = directory
        self.disk = disk
    }

    /// The reason to refuse a command now; nil if the command may be written. `bytes` is the size of the current batch
    /// with the command. `reserveQuarters` is how many quarters of the disk reserve, the space that items may not use,
    /// the command must leave free.
    func refusal(reserveQuarters: UInt64, bytes: Int = 0) -> WriteRefusal? {
        if let fault { return fault }
        if disk.space?.isReadOnly == true {
            return .inputOutput("the file system of \(directory) is read-only; " + DiskAdvice.remount(directory))
        }
        if disk.isFull, reserveQuarters == CommitCommand.allQuarters { return .diskFull }
        return disk.hasRoom(leavingQuarters: reserveQuarters, bytes: bytes) ? nil : .diskFull
    }

    var state: StoreState {
        refusal(reserveQuarters: CommitCommand.allQuarters).map { StoreState.refusing($0) } ?? .writable
    }

    /// Returns whether the store accepts writes, or why it refuses them, if that has changed since the last call.
    /// Returns nil if it has not changed.
    mutating func takeStateChange() -> StoreState? {
        guard state != reportedState else { return nil }
        reportedState = state
        return state
    }

    /// Checks the free disk space and the data directory, unless that was done a moment ago. `isInPlace` tells whether
    /// the data directory is still at its path; if not, writes are refused. [Otherwise: the directory is removed;
    /// RocksDB writes on into files that nobody can open again.]
    mutating func checkDisk(nowNanoseconds: UInt64, isInPlace: () -> Bool) {
        guard disk.refresh(nowNanoseconds: nowNanoseconds), fault == nil, !isInPlace() else { return }
        fault = .inputOutput(
            "the data directory \(directory) was removed, moved or replaced while the node ran; put it back, or stop "
                + "the node and start it again, which begins with an empty store if there is none")
    }

    mutating func fail(_ failure: RocksFailure) {
        lastFailure = failure.message
        fault = failure.isNoSpace ? .diskFull : .inputOutput(DiskAdvice.sentence(failure, directory: directory))
    }

    mutating func fail(_ error: StoreOpenError) {
        lastFailure = "\(error)"
        if case .noSpace = error {
            fault = .diskFull
        } else {
            fault = .inputOutput("\(error)")
        }
    }

    /// Lets the commit thread write again after a fault. Called when the database has been reopened.
    mutating func clearFault() { fault = nil }
}

// Reopening a failed database. A failed database still serves reads, so it is closed only when it can probably be
// opened again.
extension WriteHealth {
    /// Allows the next attempt to reopen the failed database at once, because the cause of its failure is known.
    mutating func reopenSoon() { reopening.reset() }

    /// Whether to reopen the failed database now. The file system must accept a new file and have room for
    /// `unflushedBytes`, the rows that RocksDB writes to new table files when it opens. To make room, the store's
    /// placeholder files are deleted.
    mutating func shouldReopen(unflushedBytes: UInt64, nowNanoseconds: UInt64, isInPlace: Bool) -> Bool {
        var hasChance =
            isInPlace && disk.space?.isReadOnly != true && disk.hasRoomToOpen(unflushedBytes: unflushedBytes)
        if hasChance {
            disk.releaseWholeReserve()
            hasChance = DataDirectory.takesFiles(directory)
        }
        // The obstacle to reopening the database, such as a full disk, is gone. So the next attempt need not wait.
        if hasChance, !hadChance { reopening.reset() }
        hadChance = hasChance
        guard hasChance, reopening.isDue(nowNanoseconds: nowNanoseconds) else { return false }
        reopening.attempt(nowNanoseconds: nowNanoseconds)
        return true
    }
}

// The free disk space, by which the store decides whether to accept commands that add data.
extension WriteHealth {
    /// Whether the disk is full, so that only commands that free space are accepted.
    var isShortOfSpace: Bool { fault == .diskFull || disk.isFull }

    mutating func markFull() { disk.markFull() }

    mutating func countWritten(bytes: Int) { disk.countWritten(bytes: bytes) }

    mutating func holdReserve(unflushedBytes: UInt64) { disk.holdReserve(unflushedBytes: unflushedBytes) }

    mutating func releaseReserve() { disk.releaseReserve() }
}
