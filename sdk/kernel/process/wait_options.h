// The arguments of waitid.

#ifndef BACKTAB_KERNEL_PROCESS_WAIT_OPTIONS_H_
#define BACKTAB_KERNEL_PROCESS_WAIT_OPTIONS_H_

#include <sys/wait.h>

namespace kernel {

// Linux's __WALL and __WCLONE, which select children by their exit signal, and __WNOTHREAD.
inline constexpr unsigned kWaitForAll = 0x4000'0000;
inline constexpr unsigned kWaitForClones = 0x8000'0000;
inline constexpr unsigned kWaitForOwn = 0x2000'0000;

inline bool AreValidWaitArguments(int kind, int id, unsigned options) {
  constexpr unsigned kStates = WEXITED | WSTOPPED | WCONTINUED;
  constexpr unsigned kKnown =
      kStates | WNOHANG | WNOWAIT | kWaitForAll | kWaitForClones | kWaitForOwn;
  return (options & kStates) != 0 && (options & ~kKnown) == 0 &&
         (kind == P_ALL || (kind == P_PID && id > 0) || (kind == P_PGID && id >= 0));
}

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCESS_WAIT_OPTIONS_H_
