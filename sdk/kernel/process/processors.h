// The processors that a program sees. Threads take turns whatever their number is.

#ifndef BACKTAB_KERNEL_PROCESS_PROCESSORS_H_
#define BACKTAB_KERNEL_PROCESS_PROCESSORS_H_

#include <bit>
#include <cstdint>

#include "host/simulator.h"
#include "thread/thread.h"

namespace kernel {

// One bit for each.
inline uint64_t AllProcessors() { return UINT64_MAX >> (64 - host::ProcessorCount()); }

inline uint64_t AffinityOf(const Thread& thread) {
  return AllProcessors() & ~thread.excluded_processors;
}

// Threads are spread over the processors that they may use.
inline int ProcessorOf(const Thread& thread) {
  uint64_t set = AffinityOf(thread);
  for (int skipped = thread.id % std::popcount(set); skipped > 0; --skipped) set &= set - 1;
  return std::countr_zero(set);
}

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCESS_PROCESSORS_H_
