// What the files of this folder share.

#ifndef BACKTAB_COMPILER_RT_SANITIZERS_PLATFORM_H_
#define BACKTAB_COMPILER_RT_SANITIZERS_PLATFORM_H_

#include "sanitizer_common/sanitizer_common.h"

// The rewriter calls these hooks around each call of `function` (sdk/rewrite/library_checks.h).
// They get its first arguments, and AFTER gets its result before those.
#define BEFORE(function, ...) extern "C" [[gnu::used]] void __asan_before_##function(__VA_ARGS__)
#define AFTER(function, ...) extern "C" [[gnu::used]] void __asan_after_##function(__VA_ARGS__)

namespace __sanitizer {

inline constexpr uptr kPageSize = 4096;

struct StackRange {
  uptr low;
  uptr high;

  bool Contains(uptr address) const { return address >= low && address < high; }
};

// Empty in the main thread.
extern constinit thread_local StackRange thread_stack;

// Whether a system call's result is a negative errno.
inline bool IsError(uptr result) { return result > -kPageSize; }

}  // namespace __sanitizer

#endif  // BACKTAB_COMPILER_RT_SANITIZERS_PLATFORM_H_
