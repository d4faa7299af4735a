#include "hedgehog_process.h"

#include <stdlib.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif

void hedgehog_keep_no_large_blocks(void) {
#ifdef __GLIBC__
    mallopt(M_MMAP_THRESHOLD, 4 << 20);
    mallopt(M_TRIM_THRESHOLD, 4 << 20);
#endif
}

void hedgehog_share_one_heap(void) {
#ifdef __GLIBC__
    mallopt(M_ARENA_MAX, 1);
#endif
}
