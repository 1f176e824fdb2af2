// unshare and setns, for a user who may create no namespaces.

#include "fd/table.h"
#include "process/clone_flags.h"
#include "system_call.h"
#include "thread/thread.h"

namespace kernel {

SYSTEM_CALL(unshare, (unsigned flags)) {
  constexpr unsigned kNamespaces = kCloneNamespaces | CLONE_NEWTIME;
  constexpr unsigned kOfThreads = CLONE_THREAD | CLONE_SIGHAND | CLONE_VM;
  if ((flags & ~(kNamespaces | kOfThreads | CLONE_FS | CLONE_FILES | CLONE_SYSVSEM)) != 0) {
    return -EINVAL;
  }
  const bool is_alone = ThreadCount() == 1;
  if (!is_alone && (flags & (kOfThreads | CLONE_NEWUSER)) != 0) return -EINVAL;
  if ((flags & kNamespaces) != 0) return -EPERM;
  // Only threads share anything, and they cannot stop doing so.
  return is_alone || flags == 0 ? 0 : -EINVAL;
}

// No file is a namespace.
SYSTEM_CALL(setns, (int descriptor)) { return GetFile(descriptor) ? -EINVAL : -EBADF; }

}  // namespace kernel
