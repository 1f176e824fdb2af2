// The answers to the host's questions when it reports a trap or a deadlock.

#ifndef BACKTAB_KERNEL_THREAD_REPORTS_H_
#define BACKTAB_KERNEL_THREAD_REPORTS_H_

namespace kernel {

struct Thread;

// The thread that has this number for the host; null for those of the kernel.
const Thread* FindHostThread(int number);

// Calls that create threads call this, so that the linker keeps the host's entries.
void LinkThreadReports();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_THREAD_REPORTS_H_
