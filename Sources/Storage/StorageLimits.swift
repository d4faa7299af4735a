/// Limits of the storage of one node: sizes of commits, pages, the leaf journal and RocksDB's buffers, and the disk
/// space that is kept free.
enum StorageLimits {
    // The limits of one commit batch: the number of its commands, and their bytes.
    static let operationsPerBatch = 1024
    static let bytesPerBatch = 8 << 20

    /// The bytes that each write adds to the size of the commit queue, besides the length of its keys and values.
    static let operationOverheadBytes = 128
    /// RocksDB compacts a table file soon if many of its rows are deletions: at least `deletionsPerWindow` among
    /// `deletionWindowRows` successive rows.
    static let deletionWindowRows = 4_096
    static let deletionsPerWindow = 1_024
    /// The most rows that one purge may remove in a commit, and the most hints that may be removed by one command.
    static let rowsPerCommand = 65_536
    /// The bytes that each row of a purge, and each hint to be removed, adds to the size of its command in the commit
    /// queue, besides the length of its key.
    static let rowOverheadBytes = 32

    // The limits of the journal in which commits record their changes of Merkle tree leaves. At its size limit, the
    // following batches write these leaves to their own rows, some in each batch, and the old entries are deleted. A
    // journal of that size has about 195,000 changes, which the store replays when it is opened.
    static let leafJournalBytes = 8 << 20
    static let leafRecordsPerBatch = 64

    // The limits of the cache of recently written versions, with which most writes are accepted or refused without a
    // lookup in RocksDB: at most 32,768 slots, each with a key of at most 128 bytes, about 8 MiB.
    static let versionTableSets = 8192
    static let versionTableKeyBytes = 128

    // The limits of one page of a table scan.
    static let pageEntries = 10_000
    static let pageBytes = 16 << 20

    // Limits on one answer that lists a leaf's entries, and on one page of hints read from the disk.
    static let leafRows = 4096
    static let hintRows = 4096
    static let hintBytes = 16 << 20

    /// How many damaged blocks and records on the disk the store remembers and reports to the operator. A disk with
    /// more of them is beyond repair.
    static let damagedPlaces = 1024
    static let damagedRows = 10_000
    /// When the scrub meets a damaged block, it reads this many of the following rows one by one, to find out which of
    /// them are damaged. A block of items has 2 KiB, so these rows reach beyond it.
    static let rowsAroundDamage = 512
    /// A column family with a damaged table file is copied in steps of this size, after each of which waiting writes
    /// are committed.
    static let copiedBytesPerStep = 1 << 20

    // Sizes and counts with which the store configures RocksDB, such as the sizes of its memtables.
    static let itemsWriteBufferBytes = 16 << 20
    static let sideWriteBufferBytes = 8 << 20
    static let smallWriteBufferBytes = 1 << 20
    static let writeBuffers: Int32 = 3
    static let totalLogBytes: UInt64 = 64 << 20
    static let itemBlockBytes = 2048
    static let backgroundJobs: Int32 = 2
    static let manifestFileBytes = 4 << 20
    static let bytesPerSync: UInt64 = 1 << 20
    /// The level at which RocksDB writes only header lines to its own log file: InfoLogLevel::HEADER_LEVEL, which the C
    /// interface of RocksDB does not name.
    static let headerLogLevel = 5

    // A file system with fewer bytes than this limit counts as small: RocksDB's buffers, log and table files on it are
    // smaller in proportion.
    static let fullSizeDiskBytes: UInt64 = 2 << 30
    static let smallestWriteBufferBytes = 64 << 10
    /// How many times larger a small file system is than the largest table file that RocksDB writes on it. A compaction
    /// needs free space for about eight table files; half of the disk reserve has room for sixteen.
    static let tableFileShare: UInt64 = 256
    static let tableFileBytes: UInt64 = 64 << 20
    static let manifestPreallocationBytes = 64 << 10

    // Limits for the disk reserve: the free disk space that items may not use, so that deletes and compactions still
    // work when the disk is full.
    static let diskReserveBytes: UInt64 = 256 << 20
    /// The size of a small file system divided by that of its disk reserve, the free space that items may not use.
    static let diskReserveShare: UInt64 = 8
    /// The disk space that is kept free for deletes and compactions on a file system with less than 64 MiB, but at most
    /// a quarter of the file system. It does not shrink further, because a compaction needs room for several table
    /// files, and each of them can hold some large items however small the file system is.
    static let smallestDiskReserveBytes: UInt64 = 8 << 20
    /// The most bytes of the disk reserve (the space that items may not use) that placeholder files occupy, so that
    /// other programs cannot use them. The store deletes these files when it needs the space.
    static let heldReserveBytes: UInt64 = 32 << 20
    /// The longest time for which the commit thread waits until compactions have freed enough space of a full disk for
    /// a delete.
    static let roomWaitMilliseconds: UInt64 = 2_000
    /// The number of levels in RocksDB's tree of table files.
    static let levels = 7
    /// The number of table files in level 0 of RocksDB's tree at which RocksDB merges them with those of level 1.
    static let levelZeroFilesToMerge: UInt64 = 4
    /// The number of table files in level 0 of RocksDB's tree at which, on a small file system, RocksDB stops writes
    /// until it has merged these files.
    static let fewLevelZeroFiles: Int32 = 6
    static let diskCheckMilliseconds = 100
    /// The interval at which the commit thread checks the disk even without writes, and tries to reopen a failed
    /// database.
    static let tickMilliseconds = 500
    /// The number of files that RocksDB may create when it is reopened: manifest, options, log, and a table file for
    /// each column family. The store keeps as many placeholder files, and deletes them when RocksDB needs their disk
    /// space and inodes.
    static let filesToReopen: UInt64 = 16
    /// Placeholder files keep disk space from other programs. When the disk is full, the store deletes them to make
    /// room for deletes and compactions, except this many, whose space RocksDB needs when it is opened again.
    static let filesKeptToReopen: UInt64 = 4
}
