// Replacing a process's program.

#ifndef BACKTAB_KERNEL_SHARED_PROCESS_EXEC_H_
#define BACKTAB_KERNEL_SHARED_PROCESS_EXEC_H_

#include "shared/process/program_thread.h"

namespace kernel {

// Gives the process the memory of a new program, and returns where its main thread begins.
ProgramEntry InstallMemory(SharedProcess& process, Ref<AddressSpace> memory);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_PROCESS_EXEC_H_
