// The kernel's own heap. It is separate from the program's malloc, which lies above the system
// calls and may be the program's own. Blocks are aligned to 8 bytes.

#ifndef BACKTAB_KERNEL_BASE_HEAP_H_
#define BACKTAB_KERNEL_BASE_HEAP_H_

#include <cstddef>

namespace kernel {

// The message with which Allocate ends the program.
inline constexpr char kOutOfMemory[] =
    "out of memory in a system call; a program can use at most 4 GiB";

// For sizes that a program chooses: returns null when there is no memory, for ENOMEM.
void* TryAllocate(size_t size);

// For small objects: ends the program when there is no memory.
void* Allocate(size_t size);

void Free(void* block);

// The base of every class that the kernel creates with `new`.
class Allocated {
 public:
  static void* operator new(size_t size) { return Allocate(size); }
  static void operator delete(void* block) { Free(block); }
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_BASE_HEAP_H_
