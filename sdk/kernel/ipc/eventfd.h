// eventfd: a counter that can be waited for.

#ifndef BACKTAB_KERNEL_IPC_EVENTFD_H_
#define BACKTAB_KERNEL_IPC_EVENTFD_H_

#include "fd/file.h"

namespace kernel {

// Adds 1 to a file of Kind::kEventFd, unless it is full. Never blocks.
void IncrementEventFd(File& file);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_IPC_EVENTFD_H_
