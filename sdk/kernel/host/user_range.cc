// Which addresses are valid where the kernel is linked into the program.

#include "base/user_memory.h"
#include "host/memory.h"

namespace kernel {

bool IsUserRange(UserAddress address, size_t size) {
  const uint64_t end = uint64_t{__builtin_wasm_memory_size(0)} * host::kMemoryUnit;
  const uint64_t last = uint64_t{address} + size;
  return size == 0 || (address != 0 && last <= end && last <= host::kMostMemory);
}

}  // namespace kernel
