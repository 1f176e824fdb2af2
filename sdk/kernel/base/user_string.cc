#include <algorithm>
#include <cstring>

#include "base/user_memory.h"
#include "mm/pages.h"
#include "mm/protection.h"

namespace kernel {

long CopyStringIn(String& to, UserAddress from, size_t limit) {
  to.clear();
  // Page by page, since the string may end just before the memory does.
  while (to.size() < limit) {
    const size_t size = std::min(limit - to.size(), kPageSize - from % kPageSize);
    if (!IsUserRange(from, size) || !IsAccessible(from, size, PROT_READ)) return -EFAULT;
    uint8_t* const window = OpenWindow(from, size, WindowUse::kRead);
    if (window == nullptr) return -ENOMEM;
    const auto* const end = static_cast<const uint8_t*>(std::memchr(window, 0, size));
    to.append(reinterpret_cast<const char*>(window), end != nullptr ? end - window : size);
    CloseWindow(window, from, 0);
    if (end != nullptr) return 0;
    from += size;
  }
  return -ENAMETOOLONG;
}

}  // namespace kernel
