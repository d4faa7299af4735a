internal import Base
internal import CRocksDB

/// Spreads a compaction over time, by a pause after each short step. [Otherwise: replicas get the same writes, so they
/// all compact at the same moment. No quorum avoids the slow ones, and on busy machines requests queue up for seconds.]
///
/// The pauses are taken in a compaction filter that keeps every row. RocksDB's rate limiter counts compressed bytes,
/// which say little about processor time. RocksDB calls no filter in flushes, nor for deleted and replaced rows.
/// Any thread may call the methods.
final class CompactionPacer: Sendable {
    private struct State {
        var pauseFactor: UInt64 = 0
        var expiryNanoseconds: UInt64 = 0
        var stepStartNanoseconds: UInt64 = 0
        var pausedNanoseconds: UInt64 = 0
    }

    private let state = Locked(State())

    /// The sum of all pauses so far.
    var pausedNanoseconds: UInt64 { state.withLock { $0.pausedNanoseconds } }

    /// Slows compactions down for the next second. `levelZeroFiles` is the largest number of files that a column family
    /// has in level 0. Each file beyond those that start a compaction doubles the share of the time in which
    /// compactions work, so they reach their full speed long before RocksDB would delay writes.
    ///
    /// The effect expires because the caller, the commit thread, may come to wait for a compaction.
    func slowDown(levelZeroFiles: UInt64, nowNanoseconds now: UInt64) {
        let backlog = max(levelZeroFiles, StorageLimits.levelZeroFilesToMerge) - StorageLimits.levelZeroFilesToMerge
        state.withLock {
            $0.pauseFactor = max(StorageLimits.greatestCompactionSlowdown >> backlog, 1) - 1
            $0.expiryNanoseconds = now + StorageLimits.compactionSlowdownNanoseconds
        }
    }

    /// Returns for how many nanoseconds a compaction must pause before its next row; 0 if it may go on.
    func nextPause(nowNanoseconds now: UInt64) -> UInt64 {
        state.withLock {
            guard now < $0.expiryNanoseconds, now >= $0.stepStartNanoseconds + StorageLimits.compactionStepNanoseconds
            else { return 0 }
            let step = min(now - $0.stepStartNanoseconds, StorageLimits.longestCompactionStepNanoseconds)
            let pause = step * $0.pauseFactor
            $0.stepStartNanoseconds = now + pause
            $0.pausedNanoseconds += pause
            return pause
        }
    }

    fileprivate func pauseIfDue() {
        let pause = nextPause(nowNanoseconds: monotonicNanoseconds())
        guard pause > 0 else { return }
        sleepThread(nanoseconds: pause)
        // On a busy machine the thread wakes up late, and that delay is no part of the next step.
        state.withLock { $0.stepStartNanoseconds = monotonicNanoseconds() }
    }
}

/// The callback that RocksDB calls for the rows of a compaction. It must live until the database has been closed.
final class CompactionFilter {
    private static let name: StaticString = "CompactionPacer"
    let pointer: OpaquePointer

    init(_ pacer: CompactionPacer) {
        pointer = rocksdb_compactionfilter_create(
            Unmanaged.passRetained(pacer).toOpaque(),
            { context in if let context { Unmanaged<CompactionPacer>.fromOpaque(context).release() } },
            { context, _, _, _, _, _, _, _, _ in
                if let context { Unmanaged<CompactionPacer>.fromOpaque(context).takeUnretainedValue().pauseIfDue() }
                return 0  // keeps the row
            },
            { _ in UnsafeRawPointer(CompactionFilter.name.utf8Start).assumingMemoryBound(to: CChar.self) })
    }

    deinit { rocksdb_compactionfilter_destroy(pointer) }
}
