// The base of setuid and its relatives. musl's makes a call whose number is not constant, which
// would link every system call. All threads have the same ids here, so one call is enough.
#include <unistd.h>

#include "syscall.h"

static long Change(int number, int id, int effective, int saved) {
  switch (number) {
    case SYS_setuid:
      return __syscall(SYS_setuid, id);
    case SYS_setgid:
      return __syscall(SYS_setgid, id);
    case SYS_setreuid:
      return __syscall(SYS_setreuid, id, effective);
    case SYS_setregid:
      return __syscall(SYS_setregid, id, effective);
    case SYS_setresuid:
      return __syscall(SYS_setresuid, id, effective, saved);
    default:
      return __syscall(SYS_setresgid, id, effective, saved);
  }
}

int __setxid(int number, int id, int effective, int saved) {
  return (int)__syscall_ret(Change(number, id, effective, saved));
}
