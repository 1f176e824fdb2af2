// The machine that a program sees, with 4 GiB of memory.

#ifndef BACKTAB_KERNEL_PROCESS_MACHINE_H_
#define BACKTAB_KERNEL_PROCESS_MACHINE_H_

#include <cstddef>
#include <string_view>

// Macros, so that the texts of /proc can contain them. Programs compare the release to find out
// which system calls they may try.
#define KERNEL_RELEASE "6.1.0-backtab"
#define KERNEL_VERSION "#1"

namespace kernel {

// HOSTNAME of the initial environment, or "localhost". At most 64 bytes.
std::string_view Hostname();

// All in pages.
struct MemoryUse {
  size_t total;
  size_t mapped;    // the program's data, stack, heap and mappings
  size_t resident;  // the same without PROT_NONE mappings
  size_t peak;      // the linear memory, which never shrinks
};
MemoryUse MeasureMemory();

// The share of the time since the start in which the processor was busy, multiplied by `scale`.
unsigned LoadAverage(unsigned scale);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCESS_MACHINE_H_
