// Waiting for children.

#ifndef BACKTAB_KERNEL_SHARED_PROCESS_WAIT_H_
#define BACKTAB_KERNEL_SHARED_PROCESS_WAIT_H_

#include "shared/process/shared_process.h"

namespace kernel {

// The process's event, as SIGCHLD and waitid report it.
SignalInfo DescribeEvent(SharedProcess& process);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_PROCESS_WAIT_H_
