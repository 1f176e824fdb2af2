// Replaces base/user_memory.cc and host/user_range.cc: user addresses are those of the calling
// thread's address space, in another instance.

#include "base/user_memory.h"

#include "shared/mm/address_space.h"

namespace kernel {

// Large enough that the copy takes far longer than the call to the host which it serves.
const size_t kLargestWindow = size_t{4} << 20;

bool IsUserRange(UserAddress address, size_t size) {
  return CurrentAddressSpace().Contains(address, size);
}

long CopyIn(void* to, UserAddress from, size_t size) {
  return CurrentAddressSpace().Read(to, from, size);
}

long CopyOut(UserAddress to, const void* from, size_t size) {
  return CurrentAddressSpace().Write(to, from, size);
}

long ZeroUser(UserAddress to, size_t size) { return CurrentAddressSpace().Zero(to, size); }

uint8_t* OpenWindow(UserAddress address, size_t size, WindowUse use) {
  auto* const window = static_cast<uint8_t*>(TryAllocate(size));
  // The range has been valid, but another thread may have unmapped it since.
  if (window != nullptr && use == WindowUse::kRead && CopyIn(window, address, size) < 0) {
    std::memset(window, 0, size);
  }
  return window;
}

void CloseWindow(uint8_t* window, UserAddress address, size_t filled) {
  CopyOut(address, window, filled);
  Free(window);
}

}  // namespace kernel
