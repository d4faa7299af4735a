// A library for LD_PRELOAD that makes reads of the first block of one file fail with EIO, as a bad sector does. The
// environment variable FAIL_READS_OF names a symbolic link to that file, and the reads fail while the link exists.

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

ssize_t pread(int descriptor, void *buffer, size_t count, off_t offset) {
    struct stat failing, read;
    if (offset > 0 || stat(getenv("FAIL_READS_OF"), &failing) != 0 || fstat(descriptor, &read) != 0 ||
        failing.st_dev != read.st_dev || failing.st_ino != read.st_ino) {
        return syscall(SYS_pread64, descriptor, buffer, count, offset);
    }
    errno = EIO;
    return -1;
}

ssize_t pread64(int descriptor, void *buffer, size_t count, off_t offset) {
    return pread(descriptor, buffer, count, offset);
}
