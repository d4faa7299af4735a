internal import Cluster

/// Tracks how much space and how many inodes the file system has left, and decides which commands they suffice for. It
/// reads them every 100 ms, or when a quarter of the reserve has been written since.
///
/// The reserve is space that items may not use. RocksDB needs it to write table files from its buffers and to compact
/// them, and deletes need it on a full disk. Half of it is occupied by files of `DiskReserve`.
struct DiskSpaceMonitor {
    private let directory: String
    private let fixedReserveBytes: UInt64?
    private var reserve: DiskReserve
    /// The free and total space of the file system when it was last read. Nil when the file system does not report it.
    private(set) var space: DataDirectory.Space?
    /// Whether the disk counts as full, so that commands that add data are refused. Once full, it counts as full until
    /// the free space is a quarter larger than the reserve that items may not use; otherwise the state of the store
    /// could change many times a second.
    private(set) var isFull = false
    private var refreshedAtNanoseconds: UInt64 = 0
    private var bytesSinceRefresh = 0

    /// Begins to watch the disk space of `directory`. `reserveBytes` is the space that items may not use; nil selects a
    /// default that depends on the size of the file system. With 0 there is no such reserve, and a full disk is noticed
    /// only when RocksDB fails to write.
    init(directory: String, reserveBytes: UInt64?) {
        self.directory = directory
        fixedReserveBytes = reserveBytes
        reserve = DiskReserve(directory: directory)
    }

    var reserveBytes: UInt64 {
        if let fixedReserveBytes { return fixedReserveBytes }
        guard let total = space?.totalBytes else { return StorageLimits.diskReserveBytes }
        let smallest = min(StorageLimits.smallestDiskReserveBytes, total / 4)
        return min(StorageLimits.diskReserveBytes, max(smallest, total / StorageLimits.diskReserveShare))
    }

    /// The disk space that the store can use: what the file system reports as free, and the space of the store's own
    /// placeholder files, which it can delete at any time.
    var availableBytes: UInt64 { (space?.freeBytes ?? 0) + reserve.heldBytes }

    var availableFiles: UInt64 {
        let (sum, overflows) = (space?.freeFiles ?? 0).addingReportingOverflow(reserve.heldFiles)
        return overflows ? .max : sum
    }

    /// Whether the disk has room for `bytes` more in the current commit batch and still keeps free the given number of
    /// quarters of the disk reserve, the space that items may not use. True when the free space is unknown: RocksDB
    /// then reports a full disk itself.
    func hasRoom(leavingQuarters quarters: UInt64, bytes: Int = 0) -> Bool {
        guard space != nil, reserveBytes > 0, quarters > 0 else { return true }
        // The written bytes count twice, because RocksDB writes every row to its log and later to a table file.
        let writtenBytes = 2 * UInt64(bytesSinceRefresh + bytes)
        // Deletes must work even after other programs have filled the disk. Only the space that the store has set aside
        // in placeholder files is left then, and it does not grow with a large disk reserve. So for commands that add
        // no items, each quarter of the reserve counts as at most half of the largest size of these files.
        let isForItems = quarters >= CommitCommand.allQuarters
        let quarterBytes = min(reserveBytes / 4, isForItems ? .max : StorageLimits.heldReserveBytes / 2)
        return availableBytes >= quarterBytes * quarters + writtenBytes
            && availableFiles >= StorageLimits.filesToReopen / 2 * quarters
    }

    /// Whether the disk has room for a copy of a damaged column family, whose table files take `bytes`, without using
    /// the disk reserve.
    func hasRoom(forCopyOf bytes: UInt64) -> Bool { space == nil || availableBytes >= reserveBytes + bytes / 4 * 5 }

    /// Whether the disk has enough free space to open the database. RocksDB then writes the rows that are only in its
    /// log, `unflushedBytes`, to new table files.
    func hasRoomToOpen(unflushedBytes: UInt64) -> Bool {
        space == nil
            || availableBytes >= Self.flushBytes(unflushedBytes) && availableFiles >= StorageLimits.filesToReopen / 2
    }

    /// The disk space that RocksDB needs to write `unflushedBytes` of rows from its memory to table files, with a new
    /// log and a new manifest.
    private static func flushBytes(_ unflushedBytes: UInt64) -> UInt64 { unflushedBytes / 4 * 5 + 256 << 10 }

    /// Creates placeholder files that occupy half of the disk reserve, the space that items may not use, so that other
    /// programs cannot take it. Leaves free what RocksDB needs for its next flush, but deletes no existing placeholder
    /// file for that. [Otherwise: another program fills the disk bit by bit, and the store gives up one file after
    /// another.]
    mutating func holdReserve(unflushedBytes: UInt64) {
        let wanted = min(reserveBytes / 2, StorageLimits.heldReserveBytes)
        let needed = Self.flushBytes(unflushedBytes)
        let possible = availableBytes > needed ? availableBytes - needed : 0
        reserve.hold(
            max(reserve.heldBytes, min(wanted, possible)), fileBytes: max(1, wanted / StorageLimits.filesToReopen))
        readSpace()
    }

    /// Deletes three quarters of the placeholder files that keep disk space from other programs, so that deletes and
    /// compactions can use the space. The next call of `holdReserve` creates them again. The last quarter is kept for
    /// opening the database again. [Otherwise: a compaction fails because another program takes the space in the same
    /// moment. RocksDB deletes the unfinished files only when it is opened again, for which a full disk has no room.]
    mutating func releaseReserve() {
        if reserve.heldFiles > StorageLimits.filesKeptToReopen {
            let fileBytes = reserve.heldBytes / reserve.heldFiles
            reserve.hold(fileBytes * StorageLimits.filesKeptToReopen, fileBytes: fileBytes)
        }
        readSpace()
    }

    /// Deletes all placeholder files, which keep disk space from other programs, because RocksDB needs the space when
    /// the database is opened again.
    mutating func releaseWholeReserve() {
        if reserve.heldFiles > 0 { reserve.release() }
        readSpace()
    }

    /// Asks the file system for the free disk space, and begins to count anew how many bytes were written since then.
    private mutating func readSpace() {
        space = DataDirectory.space(directory)
        bytesSinceRefresh = 0
    }

    /// Records that the disk is full, because a command was refused for lack of space.
    mutating func markFull() { isFull = true }

    mutating func countWritten(bytes: Int) { bytesSinceRefresh += bytes }

    /// Reads the free disk space again if the last reading is too old or much was written since. Returns whether a new
    /// reading was made.
    mutating func refresh(nowNanoseconds: UInt64) -> Bool {
        let isFresh =
            nowNanoseconds - refreshedAtNanoseconds < UInt64(StorageLimits.diskCheckMilliseconds) * 1_000_000
        let isOutdated = UInt64(bytesSinceRefresh) > reserveBytes / 4
        guard space == nil || !isFresh || isOutdated else { return false }
        readSpace()
        refreshedAtNanoseconds = nowNanoseconds
        isFull = !hasRoom(leavingQuarters: CommitCommand.allQuarters + (isFull ? 1 : 0))
        return true
    }
}
