// A library for LD_PRELOAD that makes every sync to the disk wait while the file named by the environment variable
// STALL_SYNCS_WHILE exists, as a disk does that is shared with a busy neighbour.

#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

int fsync(int descriptor) {
    while (access(getenv("STALL_SYNCS_WHILE"), F_OK) == 0) usleep(10000);
    return syscall(SYS_fsync, descriptor);
}

int fdatasync(int descriptor) { return fsync(descriptor); }
