// RLIMIT_CPU.

#ifndef BACKTAB_KERNEL_PROCESS_CPU_LIMIT_H_
#define BACKTAB_KERNEL_PROCESS_CPU_LIMIT_H_

#include "base/heap.h"
#include "wait/timer.h"

namespace kernel {

struct Process;

struct CpuLimitTimer : Timer, Allocated {
  explicit CpuLimitTimer(Process& owner);
  Process& process;
};

// Call this when the calling process's limit has changed.
void EnforceCpuLimit();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCESS_CPU_LIMIT_H_
