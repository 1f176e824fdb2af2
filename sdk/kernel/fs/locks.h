// Advisory locks on files: POSIX record locks, which belong to the process, and open file
// description locks and flock, which belong to an open file.

#ifndef BACKTAB_KERNEL_FS_LOCKS_H_
#define BACKTAB_KERNEL_FS_LOCKS_H_

#include "base/user_memory.h"
#include "fs/path_file.h"

namespace kernel {

// The lock commands of fcntl; -EINVAL for other commands.
long ControlLocks(PathFile& file, int command, UserAddress argument);

// Whether the open file description has a lock of its own.
bool HoldsLocks(const File& file);

// When any descriptor of the file is closed.
void ReleaseProcessLocks(PathFile& file);

// When the calling process ends. A lock may have been granted after its descriptor was closed.
void ReleaseAllProcessLocks();

// When the open file is destroyed.
void ReleaseFileLocks(PathFile& file);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_LOCKS_H_
