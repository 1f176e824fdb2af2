#include "host/memory.h"

// Defined by the linker.
extern "C" char __heap_base;
extern "C" char __heap_end;

namespace kernel::host {

uintptr_t MemoryStart() { return 0; }

size_t MemorySize() {
  // The program itself may have grown the memory to the full 4 GiB.
  const size_t units = __builtin_wasm_memory_size(0);
  return units > kMostMemory / kMemoryUnit ? kMostMemory : units * kMemoryUnit;
}

size_t SpareMemoryBegin() { return reinterpret_cast<uintptr_t>(&__heap_base); }
size_t SpareMemoryEnd() { return reinterpret_cast<uintptr_t>(&__heap_end); }

bool GrowMemory(size_t size) {
  return __builtin_wasm_memory_grow(0, size / kMemoryUnit) != SIZE_MAX;
}

}  // namespace kernel::host
