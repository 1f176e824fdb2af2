// A stack in the memory of a program. It grows downwards.

#ifndef BACKTAB_KERNEL_BASE_STACK_RANGE_H_
#define BACKTAB_KERNEL_BASE_STACK_RANGE_H_

#include <cstddef>
#include <cstdint>

namespace kernel {

struct StackRange {
  uintptr_t low = 0;
  size_t size = 0;

  bool Contains(uintptr_t pointer) const { return pointer > low && pointer - low <= size; }
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_BASE_STACK_RANGE_H_
