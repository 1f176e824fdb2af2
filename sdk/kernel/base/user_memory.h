// The only way from the kernel to a program's memory. Addresses that a program passes are numbers
// here, never pointers, so that one kernel can serve processes with memories of their own.

#ifndef BACKTAB_KERNEL_BASE_USER_MEMORY_H_
#define BACKTAB_KERNEL_BASE_USER_MEMORY_H_

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstring>

#include "base/containers.h"

namespace kernel {

using UserAddress = uintptr_t;

// Whether the range lies in the program's memory and not at null. An empty range always does.
bool IsUserRange(UserAddress address, size_t size);

// These return 0 or -EFAULT.
long CopyIn(void* to, UserAddress from, size_t size);
long CopyOut(UserAddress to, const void* from, size_t size);
long ZeroUser(UserAddress to, size_t size);

// Reads a string of fewer than `limit` bytes. Returns 0, -EFAULT or -ENAMETOOLONG.
long CopyStringIn(String& to, UserAddress from, size_t limit);

// Whether the kernel reads the bytes of a window, or stores into it without reading.
enum class WindowUse : bool { kRead, kFill };

// The most bytes that one window can have.
extern const size_t kLargestWindow;

// A window gives the kernel a valid range as `Bytes`, for a call to the host. Where the kernel is
// linked into the program it is the range itself; otherwise it is a bounce buffer. The thread may
// block while it is open. Returns null when there is no memory.
uint8_t* OpenWindow(UserAddress address, size_t size, WindowUse use);

// Passes the first `filled` bytes on to the program.
void CloseWindow(uint8_t* window, UserAddress address, size_t filled);

// The address of a T, or of an array of them, in the program's memory.
template <typename T>
class User {
 public:
  constexpr User() = default;
  constexpr explicit User(UserAddress address) : address_(address) {}

  explicit operator bool() const { return address_ != 0; }
  UserAddress address() const { return address_; }
  User operator+(size_t count) const { return User(address_ + count * sizeof(T)); }

  // These return 0 or -EFAULT.
  [[nodiscard]] long Read(T& value) const { return CopyIn(&value, address_, sizeof(T)); }
  [[nodiscard]] long Write(const T& value) const { return CopyOut(address_, &value, sizeof(T)); }

 private:
  UserAddress address_ = 0;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_BASE_USER_MEMORY_H_
