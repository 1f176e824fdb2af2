// User memory where the kernel is linked into the program. shared/mm/user_memory.cc replaces it.

#include "base/user_memory.h"

#include <cstring>

#include "host/memory.h"
#include "mm/protection.h"

namespace kernel {
namespace {

uint8_t* PointerTo(UserAddress address) {
  return reinterpret_cast<uint8_t*>(address);  // NOLINT(performance-no-int-to-ptr)
}

// A copy of unknown size is a call to the engine, which takes longer than copying a few words.
void Copy(uint8_t* to, const uint8_t* from, size_t size) {
  constexpr size_t kWord = sizeof(uint32_t);
  if (size > 16 * kWord || size % kWord != 0) {
    std::memcpy(to, from, size);
    return;
  }
  for (size_t at = 0; at < size; at += kWord) std::memcpy(to + at, from + at, kWord);
}

}  // namespace

const size_t kLargestWindow = SIZE_MAX;

long CopyIn(void* to, UserAddress from, size_t size) {
  if (!IsUserRange(from, size) || !IsAccessible(from, size, PROT_READ)) return -EFAULT;
  Copy(static_cast<uint8_t*>(to), PointerTo(from), size);
  return 0;
}

long CopyOut(UserAddress to, const void* from, size_t size) {
  if (!IsUserRange(to, size) || !IsAccessible(to, size, PROT_WRITE)) return -EFAULT;
  Copy(PointerTo(to), static_cast<const uint8_t*>(from), size);
  return 0;
}

long ZeroUser(UserAddress to, size_t size) {
  if (!IsUserRange(to, size) || !IsAccessible(to, size, PROT_WRITE)) return -EFAULT;
  if (size > 0) std::memset(PointerTo(to), 0, size);
  return 0;
}

uint8_t* OpenWindow(UserAddress address, size_t /*size*/, WindowUse /*use*/) {
  return PointerTo(address);
}

void CloseWindow(uint8_t* /*window*/, UserAddress address, size_t filled) {
  host::MarkCards(address, filled);
}

}  // namespace kernel
