// A library for LD_PRELOAD that makes every sync to the disk fail with EIO while the file named by the environment
// variable FAIL_SYNCS_WHILE exists, as a broken disk does.

#include <errno.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

int fsync(int descriptor) {
    if (access(getenv("FAIL_SYNCS_WHILE"), F_OK) != 0) return syscall(SYS_fsync, descriptor);
    errno = EIO;
    return -1;
}

int fdatasync(int descriptor) { return fsync(descriptor); }
