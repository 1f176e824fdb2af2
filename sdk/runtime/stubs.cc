// What a program with processes links in place of a kernel: each call goes to the shared one.

#include "gate/forward.h"
#include "thread/preemption.h"

// Set-up generates the list from the functions that the kernel defines.
#define CALL(name)                                                                  \
  extern "C" long __kernel_##name(long a, long b, long c, long d, long e, long f) { \
    constexpr uint32_t kNumber = kernel::gate::CallNumber(#name);                   \
    return kernel::gate::Forward(a, b, c, d, e, f, kNumber);                        \
  }
#include "shared_calls.def"

// A process that only computes must not hold up the others.
[[gnu::used]] static void (*const kLinked)() = kernel::LinkPreemption;
