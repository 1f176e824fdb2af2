// The page allocator of the memory that the kernel lies in. It serves the kernel's heap, and also
// the program if the kernel is linked into it. mm/pages.h describes the functions.
//
// It keeps its records outside of the pages, so pages that the program does not touch never become
// resident. Memory that the program has grown by itself is in use as far as the allocator knows.

#ifndef BACKTAB_KERNEL_MM_PAGE_ALLOCATOR_H_
#define BACKTAB_KERNEL_MM_PAGE_ALLOCATOR_H_

#include <cstddef>
#include <cstdint>

#include "mm/pages.h"

namespace kernel::page_allocator {

uintptr_t Reserve(size_t size, Purpose purpose);
bool ReserveAt(uintptr_t address, size_t size);
void Commit(uintptr_t address, size_t size, Contents contents);
void Release(uintptr_t address, size_t size);
void Keep(uintptr_t address, size_t size);
PageRun RunAt(uintptr_t address, size_t most);
size_t Reserved();

inline uint8_t* PointerTo(uintptr_t address) {
  return reinterpret_cast<uint8_t*>(address);  // NOLINT(performance-no-int-to-ptr)
}

}  // namespace kernel::page_allocator

#endif  // BACKTAB_KERNEL_MM_PAGE_ALLOCATOR_H_
