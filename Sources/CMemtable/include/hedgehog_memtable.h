#pragma once

#ifdef __cplusplus
extern "C" {
#endif

/// Returns the value of RocksDB's option `memtable_factory` for a memtable that sorts its rows only when they are read
/// or flushed. It suits rows that arrive in random order and are seldom read. The first read after many writes waits
/// for the sorting, so the event loop must not read such a column family. Any thread may call this function.
const char *hedgehog_deferred_memtable_name(void);

#ifdef __cplusplus
}
#endif
