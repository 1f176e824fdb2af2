// The end of threads and processes in a shared kernel.

#ifndef BACKTAB_KERNEL_SHARED_PROCESS_ENDING_H_
#define BACKTAB_KERNEL_SHARED_PROCESS_ENDING_H_

#include "shared/process/shared_process.h"

namespace kernel {

// Makes a thread leave its call and end.
void KillThread(Thread& thread);

// Does that to all threads of the calling process, unless it is ending already.
void EndProcess(ChildEvent how);

// The last thing that a thread does with the kernel lock. The last thread of a process makes it a
// zombie, and may delete it.
void EndThread();

// For exec and the end of a process.
void DeletePosixTimers(Process& process);

// Tells the parent of the process's event, by waitid and by a signal.
void NotifyParent(SharedProcess& process);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_PROCESS_ENDING_H_
