// An open regular file: its position, appending, limits and hooks. The data is its inode's.

#ifndef BACKTAB_KERNEL_FS_REGULAR_FILE_H_
#define BACKTAB_KERNEL_FS_REGULAR_FILE_H_

#include <cstdint>

#include "base/ref.h"
#include "fd/file.h"
#include "fs/entry.h"

namespace kernel {

// If `synced` is given, it stands for the entry's inode in fsync.
Ref<File> NewRegularFile(Entry& entry, int flags, Inode* synced = nullptr);

// Sets the size of a regular file as truncate does. Returns 0 or a negative errno.
long ResizeFile(Entry& entry, int64_t size);

// fsync for a regular file or a directory.
long SyncInode(Inode& inode, bool data_only, FileRange range = {});

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_REGULAR_FILE_H_
