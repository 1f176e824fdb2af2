// Who the program is. It runs as an ordinary user, because servers refuse to run as root or try to
// become another user.

#ifndef BACKTAB_KERNEL_PROCESS_IDENTITY_H_
#define BACKTAB_KERNEL_PROCESS_IDENTITY_H_

#include <cstdint>

namespace kernel {

inline constexpr uint32_t kUserId = 1000;
inline constexpr uint32_t kGroupId = 1000;

// The parent of the first process, and of orphans.
inline constexpr int kInitProcessId = 1;

// The first process leads a session and a process group.
inline constexpr int kFirstProcessId = 42;

// The calling process's, which is also the id of its main thread.
int ProcessId();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCESS_IDENTITY_H_
