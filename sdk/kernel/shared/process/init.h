// Init: the first thread of a shared kernel. It starts the first process and ends the node.

#ifndef BACKTAB_KERNEL_SHARED_PROCESS_INIT_H_
#define BACKTAB_KERNEL_SHARED_PROCESS_INIT_H_

#include "shared/process/shared_process.h"

namespace kernel {

// Tells init that one of its children has ended, just before that is deleted.
void NoteEndOfChild(const SharedProcess& process);

// The node ends with the trap that the host has kept.
void NoteTrapOfFirstProcess();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_PROCESS_INIT_H_
