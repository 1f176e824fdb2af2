// The start of a program.

#ifndef BACKTAB_KERNEL_PROCESS_START_H_
#define BACKTAB_KERNEL_PROCESS_START_H_

namespace kernel {

// Gives the calling process the host's standard streams, arguments and environment.
void PrepareFirstProcess();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCESS_START_H_
