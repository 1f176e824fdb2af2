// The pipes behind FIFOs.

#ifndef BACKTAB_KERNEL_FS_FIFO_H_
#define BACKTAB_KERNEL_FS_FIFO_H_

#include "base/ref.h"
#include "fd/file.h"
#include "fs/entry.h"

namespace kernel {

// Null in a program that is not linked with mknodat, which then needs no pipes either.
__attribute__((weak)) long OpenFifo(Entry& entry, int flags, Ref<File>& file);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_FIFO_H_
