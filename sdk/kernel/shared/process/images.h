// Compiled programs, cached by their files.

#ifndef BACKTAB_KERNEL_SHARED_PROCESS_IMAGES_H_
#define BACKTAB_KERNEL_SHARED_PROCESS_IMAGES_H_

#include "fs/inode.h"
#include "shared/mm/address_space.h"

namespace kernel {

// The program that the node was started with.
Image& FirstImage();

// Returns 0, -ENOEXEC or the error of reading the regular file. Releases the kernel lock.
long ImageOf(Inode& file, const Status& status, Ref<Image>& image);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_PROCESS_IMAGES_H_
