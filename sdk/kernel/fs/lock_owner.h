// What owns locks on files: a process or an open file. Only locks.cc looks inside.

#ifndef BACKTAB_KERNEL_FS_LOCK_OWNER_H_
#define BACKTAB_KERNEL_FS_LOCK_OWNER_H_

#include "base/list.h"

namespace kernel {

struct OwnedLock : ListNode<OwnedLock> {};

struct LockOwner {
  List<OwnedLock, OwnedLock> held;
  // The requests of its blocked threads, the oldest first.
  List<OwnedLock, OwnedLock> awaited;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_LOCK_OWNER_H_
