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

#ifdef __linux__
/* These are NULL in a program without tcmalloc. */
extern int MallocExtension_GetNumericProperty(const char *name, size_t *value) __attribute__((weak));
extern void MallocExtension_ReleaseToSystem(size_t bytes) __attribute__((weak));

size_t hedgehog_heap_property(const char *name) {
    size_t value = 0;
    return MallocExtension_GetNumericProperty && MallocExtension_GetNumericProperty(name, &value) ? value : 0;
}

void hedgehog_release_heap(size_t bytes) {
    if (MallocExtension_ReleaseToSystem) MallocExtension_ReleaseToSystem(bytes);
}
#else
size_t hedgehog_heap_property(const char *name) { return 0; }

void hedgehog_release_heap(size_t bytes) {}
#endif
