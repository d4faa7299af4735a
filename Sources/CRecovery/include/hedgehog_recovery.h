#pragma once

#ifdef __cplusplus
extern "C" {
#endif

struct rocksdb_options_t;

/// Makes a stalled write fail when the compaction that it waits for has found no space. Newer releases of RocksDB let
/// it wait for their own recovery instead, which needs free space. But the writing thread is the one that frees space
/// and opens the database again.
void hedgehog_fail_stalled_writes(struct rocksdb_options_t *options);

#ifdef __cplusplus
}
#endif
