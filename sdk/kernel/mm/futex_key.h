// The identity of a futex word.

#ifndef BACKTAB_KERNEL_MM_FUTEX_KEY_H_
#define BACKTAB_KERNEL_MM_FUTEX_KEY_H_

#include <cstdint>

#include "base/user_memory.h"

namespace kernel {

// Equal for two processes exactly if the word is the same shared memory.
struct FutexKey {
  const void* object;
  uint64_t offset;

  bool operator==(const FutexKey&) const = default;
};

// For an address of the calling process.
FutexKey KeyOfFutex(UserAddress address);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_FUTEX_KEY_H_
