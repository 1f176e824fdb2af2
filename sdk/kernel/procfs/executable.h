// The target of the first process's /proc/self/exe, so that realpath and stat find a file.

#ifndef BACKTAB_KERNEL_PROCFS_EXECUTABLE_H_
#define BACKTAB_KERNEL_PROCFS_EXECUTABLE_H_

#include <cstdint>

#include "fs/inode.h"

namespace kernel {

// Only the host of a shared kernel has the file's bytes (shared/process/first_file.cc).
Ref<Inode> FirstProgramFile(uint64_t number);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCFS_EXECUTABLE_H_
