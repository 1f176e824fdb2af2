// ETXTBSY: a file is either open for writing or a running program's, but never both.

#ifndef BACKTAB_KERNEL_FS_WRITE_ACCESS_H_
#define BACKTAB_KERNEL_FS_WRITE_ACCESS_H_

#include "fs/path_file.h"

namespace kernel {

// Returns 0, or -ETXTBSY if the inode is that of a running program.
long CheckWriteAccess(Inode& inode);

// These hold until the open file is destroyed. DenyWriteAccess returns 0, or -ETXTBSY if the inode
// has a writer.
void TakeWriteAccess(PathFile& file);
long DenyWriteAccess(PathFile& file);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_WRITE_ACCESS_H_
