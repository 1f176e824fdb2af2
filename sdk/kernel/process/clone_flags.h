// Which flags of `clone` can make a process. This header is C and C++.

#ifndef BACKTAB_KERNEL_PROCESS_CLONE_FLAGS_H_
#define BACKTAB_KERNEL_PROCESS_CLONE_FLAGS_H_

#include <errno.h>
#include <sched.h>

enum {
  kCloneNamespaces = CLONE_NEWCGROUP | CLONE_NEWIPC | CLONE_NEWNET | CLONE_NEWNS | CLONE_NEWPID |
                     CLONE_NEWUSER | CLONE_NEWUTS,
  // The C library stores the child's id itself, and does not pass these to the kernel.
  kCloneIdFlags = CLONE_PARENT_SETTID | CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID,
};

// Returns 0, or the error of Linux for a user who may create no namespaces. Sharing anything but
// memory gives EINVAL.
static inline long CheckCloneFlags(unsigned flags) {
  const unsigned without_effect = CLONE_DETACHED | CLONE_IO | CLONE_PTRACE | CLONE_UNTRACED;
  const unsigned known = CSIGNAL | CLONE_VM | CLONE_VFORK | without_effect;
  if ((flags & CLONE_FS) != 0 && (flags & (CLONE_NEWNS | CLONE_NEWUSER)) != 0) return -EINVAL;
  if ((flags & CLONE_SIGHAND) != 0 && (flags & CLONE_VM) == 0) return -EINVAL;
  if ((flags & CLONE_THREAD) != 0) return -EINVAL;
  if ((flags & kCloneNamespaces) != 0) return -EPERM;
  return (flags & ~known) != 0 ? -EINVAL : 0;
}

#endif  // BACKTAB_KERNEL_PROCESS_CLONE_FLAGS_H_
