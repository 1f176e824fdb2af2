// Replaces base/user_memory.cc and host/user_range.cc: user addresses are those of the calling
// thread's address space, in another instance.

#include "base/user_memory.h"

#include "mm/protection.h"
#include "shared/mm/address_space.h"

namespace kernel {

// The largest write that a disk commits atomically.
const size_t kLargestWindow = size_t{4} << 20;

bool IsUserRange(UserAddress address, size_t size) {
  return CurrentAddressSpace().Contains(address, size);
}

long CopyIn(void* to, UserAddress from, size_t size) {
  if (!IsAccessible(from, size, PROT_READ)) return -EFAULT;
  return CurrentAddressSpace().Read(to, from, size);
}

long CopyOut(UserAddress to, const void* from, size_t size) {
  if (!IsAccessible(to, size, PROT_WRITE)) return -EFAULT;
  return CurrentAddressSpace().Write(to, from, size);
}

long ZeroUser(UserAddress to, size_t size) {
  if (!IsAccessible(to, size, PROT_WRITE)) return -EFAULT;
  return CurrentAddressSpace().Zero(to, size);
}

uint8_t* OpenWindow(UserAddress address, size_t size, WindowUse use) {
  auto* const block = static_cast<uint8_t*>(TryAllocate(size + kCacheLine));
  if (block == nullptr) return nullptr;
  // The byte in front of the window leads back to the block.
  uint8_t* const window = AlignLike(block + 1, address);
  window[-1] = static_cast<uint8_t>(window - block);
  // The range has been valid, but another thread may have unmapped it since.
  if (use == WindowUse::kRead && CopyIn(window, address, size) < 0) {
    std::memset(window, 0, size);
  }
  return window;
}

void CloseWindow(uint8_t* window, UserAddress address, size_t filled) {
  if (window == nullptr) return;
  CopyOut(address, window, filled);
  Free(window - window[-1]);
}

}  // namespace kernel
