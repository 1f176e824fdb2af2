// The files of a directory that the host has preopened.

#ifndef BACKTAB_KERNEL_FS_HOST_INODE_H_
#define BACKTAB_KERNEL_FS_HOST_INODE_H_

#include <cstdint>

#include "base/ref.h"
#include "fs/inode.h"
#include "host/filesystem.h"

namespace kernel {

// The root of a new volume, which owns the handle. `device` becomes st_dev unless it is shared.
Ref<Inode> NewHostRoot(const host::Preopen& preopen, uint64_t device);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_HOST_INODE_H_
