#include "base/heap.h"

#include <cstdlib>

namespace kernel {

void* TryAllocate(size_t size) { return std::malloc(size); }

void* Allocate(size_t size) { return std::malloc(size); }

void Free(void* block) { std::free(block); }

}  // namespace kernel
