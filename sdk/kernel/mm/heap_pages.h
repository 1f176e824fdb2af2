// Anonymous memory for the C library itself: malloc, sbrk and the first thread's TLS. It is not in
// the table of mappings, which most programs therefore do not link.
//
// Its calls are direct ones, so a malloc that has no preemption points is atomic. Sizes are
// multiples of kPageSize.

#ifndef BACKTAB_KERNEL_MM_HEAP_PAGES_H_
#define BACKTAB_KERNEL_MM_HEAP_PAGES_H_

#include <cstddef>
#include <cstdint>

namespace kernel {

// Whether RLIMIT_AS allows the program more address space, and RLIMIT_DATA more private writable
// memory.
bool MayGrow(size_t address_space, size_t data);

// Counts the reserved bytes that RLIMIT_DATA exempts: mappings that are shared or not writable.
// Null until there is a mapping.
using ByteCounter = size_t (*)();
extern constinit ByteCounter non_data_bytes;

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_HEAP_PAGES_H_
