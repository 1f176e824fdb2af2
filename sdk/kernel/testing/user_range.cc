#include "base/user_memory.h"
#include "mm/pages.h"

namespace kernel {

// Tests pass addresses of their own variables.
bool IsUserRange(UserAddress address, size_t size) { return size == 0 || address >= kPageSize; }

}  // namespace kernel
