// A library for LD_PRELOAD that gives the disk of a node a fault while a file with the name of that fault exists in the
// folder named by the environment variable DISK_FAULTS_IN:
//   hung         no sync ends
//   hung-history no write to the folder `history` ends
//   slow         each sync takes 300 ms
//   slower       each sync takes 450 ms
//   counted      each sync appends a byte to that file
//   slow-tables  table files are written at 10 kB a second, so that flushes fall behind while the log stays fast
//   slow-reads   each read of a table file takes 8 s
//   read-only    writes and syncs of the files in the data directory fail with EROFS

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static bool has_fault(const char *name) {
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/%s", getenv("DISK_FAULTS_IN"), name);
    int earlier_error = errno;
    bool exists = access(path, F_OK) == 0;
    errno = earlier_error;
    return exists;
}

static bool path_contains(int descriptor, const char *part) {
    char link[32];
    char path[PATH_MAX] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    return readlink(link, path, sizeof path - 1) > 0 && strstr(path, part) != NULL;
}

static bool is_refused(int descriptor) {
    if (!has_fault("read-only") || !path_contains(descriptor, "/store")) return false;
    errno = EROFS;
    return true;
}

ssize_t write(int descriptor, const void *bytes, size_t count) {
    if (is_refused(descriptor)) return -1;
    if (has_fault("slow-tables") && path_contains(descriptor, ".sst")) {
        for (size_t passed = 0; passed < count && has_fault("slow-tables"); passed += 1000) usleep(100000);
    }
    return syscall(SYS_write, descriptor, bytes, count);
}

ssize_t pwrite(int descriptor, const void *bytes, size_t count, off_t offset) {
    while (has_fault("hung-history") && path_contains(descriptor, "/store/history/")) usleep(10000);
    return syscall(SYS_pwrite64, descriptor, bytes, count, offset);
}

ssize_t pread(int descriptor, void *bytes, size_t count, off_t offset) {
    if (has_fault("slow-reads") && path_contains(descriptor, ".sst")) {
        for (int step = 0; step < 800 && has_fault("slow-reads"); step++) usleep(10000);
    }
    return syscall(SYS_pread64, descriptor, bytes, count, offset);
}

ssize_t pread64(int descriptor, void *bytes, size_t count, off_t offset) {
    return pread(descriptor, bytes, count, offset);
}

static void count_sync(void) {
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/counted", getenv("DISK_FAULTS_IN"));
    int counter = open(path, O_WRONLY | O_APPEND | O_CLOEXEC);
    if (counter < 0) return;
    if (syscall(SYS_write, counter, ".", 1) != 1) abort();
    close(counter);
}

int fsync(int descriptor) {
    if (has_fault("counted")) count_sync();
    if (is_refused(descriptor)) return -1;
    while (has_fault("hung")) usleep(10000);
    if (has_fault("slow")) usleep(300000);
    if (has_fault("slower")) usleep(450000);
    return syscall(SYS_fsync, descriptor);
}

int fdatasync(int descriptor) { return fsync(descriptor); }
