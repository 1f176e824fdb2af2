#include "fs/locks.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>

#include "process/process.h"
#include "system_call.h"

namespace kernel {
namespace {

struct LockedRange {
  FileId file;
  // A PathFile or a Process.
  const void* owner = nullptr;
  // The id of the latter.
  int process = -1;
  // Locks of flock do not interact with the others.
  bool is_flock = false;
  int16_t type = F_UNLCK;
  int64_t first = 0;
  int64_t last = INT64_MAX;

  bool IsOnSameFile(const LockedRange& other) const {
    return file == other.file && is_flock == other.is_flock;
  }
  bool Overlaps(const LockedRange& other) const {
    return first <= other.last && other.first <= last;
  }
  bool Touches(const LockedRange& other) const {
    return first - 1 <= other.last && other.first - 1 <= last;
  }
};

struct HeldLock : LockedRange, ListNode<>, Allocated {
  explicit HeldLock(const LockedRange& range) : LockedRange(range) {}
};

// An owner's locks on a file never overlap, and those that touch have different types.
constinit List<HeldLock> held_locks;
constinit List<HeldLock> awaited_locks;
constinit WaitQueue lock_waiters;

// The conflicting lock that starts first.
const LockedRange* FindConflict(const LockedRange& wanted) {
  const LockedRange* found = nullptr;
  for (const HeldLock& held : held_locks) {
    if (held.IsOnSameFile(wanted) && held.owner != wanted.owner && held.Overlaps(wanted) &&
        (held.type == F_WRLCK || wanted.type == F_WRLCK) &&
        (found == nullptr || held.first < found->first)) {
      found = &held;
    }
  }
  return found;
}

// Replaces what the owner holds in the range.
void Apply(LockedRange wanted) {
  for (HeldLock& held : held_locks) {
    if (!held.IsOnSameFile(wanted) || held.owner != wanted.owner) continue;
    if (held.type == wanted.type && held.Touches(wanted)) {
      wanted.first = std::min(wanted.first, held.first);
      wanted.last = std::max(wanted.last, held.last);
      delete &held;
    } else if (held.Overlaps(wanted)) {
      if (held.last > wanted.last) {
        auto* const rest = new HeldLock(static_cast<const LockedRange&>(held));
        rest->first = wanted.last + 1;
        held_locks.PushFront(*rest);
      }
      held.last = wanted.first - 1;
      if (held.last < held.first) delete &held;
    }
  }
  if (wanted.type != F_UNLCK) held_locks.PushBack(*new HeldLock(wanted));
  lock_waiters.Notify();
}

// Whether the process that holds the lock waits, perhaps through others, for the calling one. As on
// Linux, the search is bounded and knows only record locks.
bool WouldDeadlock(const LockedRange& wanted) {
  constexpr int kLongestCycle = 10;
  const LockedRange* blocker = FindConflict(wanted);
  for (int step = 0; step < kLongestCycle && blocker != nullptr && blocker->process > 0; ++step) {
    if (blocker->owner == wanted.owner) return true;
    const void* const holder = std::exchange(blocker, nullptr)->owner;
    for (const HeldLock& awaited : awaited_locks) {
      if (awaited.owner == holder) blocker = FindConflict(awaited);
    }
  }
  return false;
}

long Acquire(const LockedRange& wanted, bool waits) {
  while (wanted.type != F_UNLCK && FindConflict(wanted) != nullptr) {
    if (!waits) return -EAGAIN;
    if (WouldDeadlock(wanted)) return -EDEADLK;
    HeldLock awaited(wanted);
    awaited_locks.PushBack(awaited);
    RETURN_IF_ERROR(lock_waiters.Wait(kAllEvents, kNever, "a file lock"));
  }
  Apply(wanted);
  return 0;
}

long ReadRange(PathFile& file, const struct flock& request, LockedRange& range) {
  int64_t origin = 0;
  if (request.l_whence == SEEK_CUR) {
    origin = std::max<int64_t>(file.Seek(0, SEEK_CUR), 0);
  } else if (request.l_whence == SEEK_END) {
    origin = file.inode().Size();
    RETURN_IF_ERROR(origin);
  } else if (request.l_whence != SEEK_SET) {
    return -EINVAL;
  }
  if (request.l_start > INT64_MAX - origin) return -EOVERFLOW;
  range.first = origin + request.l_start;
  if (range.first < 0) return -EINVAL;
  if (request.l_len > 0) {
    if (request.l_len - 1 > INT64_MAX - range.first) return -EOVERFLOW;
    range.last = range.first + (request.l_len - 1);
  } else if (request.l_len < 0) {
    range.last = range.first - 1;
    range.first += request.l_len;
    if (range.first < 0) return -EINVAL;
  }
  range.file = file.inode().id();
  range.type = request.l_type;
  return range.type == F_RDLCK || range.type == F_WRLCK || range.type == F_UNLCK ? 0 : -EINVAL;
}

void ReleaseLocksOf(const void* owner) {
  for (HeldLock& held : held_locks) {
    if (held.owner != owner) continue;
    delete &held;
    lock_waiters.Notify();
  }
}

void DescribeConflict(const LockedRange& wanted, struct flock& answer) {
  const LockedRange* const found = FindConflict(wanted);
  answer.l_type = found != nullptr ? found->type : int16_t{F_UNLCK};
  if (found == nullptr) return;
  answer.l_whence = SEEK_SET;
  answer.l_start = found->first;
  answer.l_len = found->last == INT64_MAX ? 0 : found->last - found->first + 1;
  answer.l_pid = found->process;
}

}  // namespace

long ControlLocks(PathFile& file, int command, UserAddress argument) {
  const bool of_file = command == F_OFD_GETLK || command == F_OFD_SETLK || command == F_OFD_SETLKW;
  if (!of_file && command != F_GETLK && command != F_SETLK && command != F_SETLKW) return -EINVAL;
  const User<struct flock> address(argument);
  struct flock request;
  RETURN_IF_ERROR(address.Read(request));
  LockedRange wanted;
  wanted.owner = of_file ? static_cast<const void*>(&file) : &CurrentProcess();
  if (!of_file) wanted.process = ProcessId();
  RETURN_IF_ERROR(ReadRange(file, request, wanted));
  if (of_file && request.l_pid != 0) return -EINVAL;
  if (command == F_GETLK || command == F_OFD_GETLK) {
    if (wanted.type == F_UNLCK) return -EINVAL;
    DescribeConflict(wanted, request);
    return address.Write(request);
  }
  if (wanted.type == F_RDLCK && !file.readable()) return -EBADF;
  if (wanted.type == F_WRLCK && !file.writable()) return -EBADF;
  return Acquire(wanted, command == F_SETLKW || command == F_OFD_SETLKW);
}

bool HoldsLocks(const File& file) {
  for (const HeldLock& held : held_locks) {
    if (held.owner == &file) return true;
  }
  return false;
}

void ReleaseProcessLocks(PathFile& file) {
  for (HeldLock& held : held_locks) {
    if (held.owner != &CurrentProcess() || held.file != file.inode().id()) continue;
    delete &held;
    lock_waiters.Notify();
  }
}

void ReleaseAllProcessLocks() { ReleaseLocksOf(&CurrentProcess()); }

void ReleaseFileLocks(PathFile& file) { ReleaseLocksOf(&file); }

SYSTEM_CALL(flock, (int descriptor, int operation)) {
  const int kind = operation & ~LOCK_NB;
  if (kind != LOCK_SH && kind != LOCK_EX && kind != LOCK_UN) return -EINVAL;
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  const PathFile* const opened = PathFile::From(file.get());
  // A socket or a stream has only this open file, so nothing can conflict.
  if (opened == nullptr) return 0;
  LockedRange wanted{.file = opened->inode().id(), .owner = opened, .is_flock = true};
  // As on Linux, a conversion gives up the present lock first.
  Apply(wanted);
  if (kind == LOCK_UN) return 0;
  wanted.type = kind == LOCK_SH ? F_RDLCK : F_WRLCK;
  return Acquire(wanted, (operation & LOCK_NB) == 0);
}

}  // namespace kernel
