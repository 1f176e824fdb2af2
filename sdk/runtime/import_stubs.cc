// What a command with imports of its own links in place of libprocesses.a. It keeps its own kernel
// for other hosts, so these calls fail unless it runs on a shared one.

#include <cstdlib>

#include "gate/forward.h"
#include "thread/preemption.h"

// Set-up generates the list from the functions that only a shared kernel defines.
#define CALL(name)                                                                  \
  extern "C" long __kernel_##name(long a, long b, long c, long d, long e, long f) { \
    constexpr uint32_t kNumber = kernel::gate::CallNumber(#name);                   \
    if (!kernel::gate::IsOpen()) return -ENOSYS;                                    \
    return kernel::gate::Forward(a, b, c, d, e, f, kNumber);                        \
  }
#include "process_calls.def"

// The host's function for an import calls this, so that the gate restores the thread's globals.
extern "C" __attribute__((export_name("backtab:await-import"))) void backtab_await_import(
    long answer) {
  __kernel_await_import(answer, 0, 0, 0, 0, 0);
}

// A process that only computes must not hold up the others.
[[gnu::used]] static void (*const kLinked)() = kernel::LinkPreemption;
// Without malloc, cabi_realloc would use the heap of the dormant kernel.
[[gnu::used]] static void* (*const kAllocator)(size_t) = std::malloc;
