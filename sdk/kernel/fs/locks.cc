#include "fs/locks.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>

#include "base/hash_index.h"
#include "base/interval_tree.h"
#include "process/process.h"
#include "system_call.h"

namespace kernel {
namespace {

struct LockedRange {
  LockOwner* owner = nullptr;
  // The id of the owner, if that is a process.
  int process = -1;
  int16_t type = F_UNLCK;
  int64_t first = 0;
  int64_t last = INT64_MAX;

  bool Overlaps(const LockedRange& other) const {
    return first <= other.last && other.first <= last;
  }
  bool Touches(const LockedRange& other) const {
    return first - 1 <= other.last && other.first - 1 <= last;
  }
  bool Covers(const LockedRange& other) const { return first <= other.first && other.last <= last; }
};

// Locks of flock do not interact with the others.
enum class Family : bool { kRecord, kFlock };

class FileLocks;

struct HeldLock : LockedRange, OwnedLock, ListNode<>, Allocated {
  HeldLock(FileLocks& locks, const LockedRange& range);

  const Ref<FileLocks> file;
};

// A call that waits for a lock. It is queued, at its file and its owner, until it is woken.
struct Request : LockedRange, OwnedLock, IntervalNode, ListNode<FileLocks> {
  Request(FileLocks& locks, const LockedRange& range) : LockedRange(range), file(locks) {}

  FileLocks& file;
  Task& task = *current_task;
  bool is_queued = false;
};

constinit HashIndex<FileLocks> locked_files;

// A file's locks of one family, and the requests for them. Like Linux, it searches the held locks
// one by one.
class FileLocks final : public RefCounted {
 public:
  // Null if the file has no lock.
  static Ref<FileLocks> Find(FileId id, Family family) {
    for (FileLocks& locks : locked_files.Find(id.key())) {
      if (locks.id_ == id && locks.family_ == family) return &locks;
    }
    return nullptr;
  }

  static Ref<FileLocks> Of(FileId id, Family family) {
    const Ref<FileLocks> found = Find(id, family);
    return found ? found : MakeRef<FileLocks>(id, family);
  }

  FileLocks(FileId id, Family family) : id_(id), family_(family) {
    locked_files.Insert(*this, link_, id.key());
  }

  // The conflicting lock that starts first.
  const LockedRange* FindConflict(const LockedRange& wanted) {
    const LockedRange* found = nullptr;
    for (const HeldLock& held : held_) {
      if (held.owner != wanted.owner && held.Overlaps(wanted) &&
          (held.type == F_WRLCK || wanted.type == F_WRLCK) &&
          (found == nullptr || held.first < found->first)) {
        found = &held;
      }
    }
    return found;
  }

  // Also unlocks.
  long Acquire(const LockedRange& wanted, bool waits) {
    if (wanted.type != F_UNLCK && FindConflict(wanted) != nullptr) {
      return waits ? Await(wanted) : -EAGAIN;
    }
    Apply(wanted);
    return 0;
  }

  void Remove(HeldLock& held) {
    const LockedRange released = held;
    delete &held;
    WakeRequests(released);
  }

  // Wakes the requests in the range that would no longer wait. It stops at a lock or a woken
  // request that keeps all others waiting, so that a release among many waiting threads wakes only
  // one.
  void WakeRequests(const LockedRange& range) {
    // The tree is ordered by position, so a request for a late byte could otherwise starve.
    if (Request* const oldest = by_age_.front(); oldest != nullptr && oldest->Overlaps(range) &&
                                                 !oldest->task.stopped && !FindConflict(*oldest)) {
      Dequeue(*oldest);
      oldest->task.has_turn = Excludes(*oldest, range);
      Wake(oldest->task);
      if (oldest->task.has_turn) return;
    }
    Vector<Request*> woken;
    for (Request& request : requests_.In(range.first - 1, range.last)) {
      const LockedRange* const blocker = FindConflict(request);
      if (blocker == nullptr || LeadsTo(blocker, request.owner)) {
        woken.push_back(&request);
        request.OwnedLock::Unlink();
      }
      if (blocker != nullptr ? Excludes(*blocker, range)
                             : !request.task.stopped && Excludes(request, range)) {
        if (blocker == nullptr) request.task.has_turn = true;
        break;
      }
    }
    for (Request* const request : woken) {
      Dequeue(*request);
      Wake(request->task);
    }
  }

 private:
  // Replaces what the owner holds in the range.
  void Apply(LockedRange wanted) {
    const LockedRange changed = wanted;
    bool releases = false;
    for (HeldLock& held : held_) {
      if (held.owner != wanted.owner) continue;
      if (held.type == wanted.type && held.Touches(wanted)) {
        wanted.first = std::min(wanted.first, held.first);
        wanted.last = std::max(wanted.last, held.last);
        delete &held;
      } else if (held.Overlaps(wanted)) {
        releases = true;
        if (held.last > wanted.last) {
          auto* const rest = new HeldLock(*this, held);
          rest->first = wanted.last + 1;
          held_.PushFront(*rest);
        }
        held.last = wanted.first - 1;
        if (held.last < held.first) delete &held;
      }
    }
    if (wanted.type != F_UNLCK) held_.PushBack(*new HeldLock(*this, wanted));
    if (releases) WakeRequests(changed);
  }

  long Await(const LockedRange& wanted) {
    Request request(*this, wanted);
    for (long result = 0;;) {
      const LockedRange* const blocker = FindConflict(wanted);
      if (result == 0 && LeadsTo(blocker, wanted.owner)) result = -EDEADLK;
      const bool takes = result == 0 && blocker == nullptr && !request.task.stopped;
      if (takes) Apply(wanted);
      // A thread that was woken in place of others must wake those that can proceed without it.
      if (std::exchange(request.task.has_turn, false)) WakeRequests(wanted);
      if (result < 0 || takes) return result;
      Enqueue(request);
      result = Block(kNever, "a file lock");
      if (request.is_queued) Dequeue(request);
    }
  }

  void Enqueue(Request& request) {
    // The tree's intervals are half-open, and `last` may be the largest number.
    requests_.Insert(request, request.first - 1, request.last);
    by_age_.PushBack(request);
    request.owner->awaited.PushBack(request);
    request.is_queued = true;
    if (request.type == F_RDLCK) ++waiting_readers_;
  }

  void Dequeue(Request& request) {
    requests_.Remove(request);
    request.ListNode<FileLocks>::Unlink();
    request.OwnedLock::Unlink();
    request.is_queued = false;
    if (request.type == F_RDLCK) --waiting_readers_;
  }

  // Whether the lock conflicts with every request that overlaps the range.
  bool Excludes(const LockedRange& lock, const LockedRange& range) const {
    return lock.Covers(range) && lock.owner->awaited.empty() &&
           (lock.type == F_WRLCK || waiting_readers_ == 0);
  }

  // Whether the process that holds the lock waits, perhaps through others, for `owner`. As on
  // Linux, the search is bounded and knows only record locks.
  static bool LeadsTo(const LockedRange* blocker, const LockOwner* owner) {
    constexpr int kLongestCycle = 10;
    for (int step = 0; step < kLongestCycle && blocker != nullptr && blocker->process > 0; ++step) {
      if (blocker->owner == owner) return true;
      const auto* const awaited = static_cast<Request*>(blocker->owner->awaited.back());
      blocker = awaited != nullptr ? awaited->file.FindConflict(*awaited) : nullptr;
    }
    return false;
  }

  const FileId id_;
  const Family family_;
  HashLink link_;
  // An owner's locks never overlap, and those that touch have different types.
  List<HeldLock> held_;
  IntervalTree<Request> requests_;
  List<Request, FileLocks> by_age_;
  size_t waiting_readers_ = 0;
};

HeldLock::HeldLock(FileLocks& locks, const LockedRange& range) : LockedRange(range), file(&locks) {
  owner->held.PushBack(*this);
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
  range.type = request.l_type;
  return range.type == F_RDLCK || range.type == F_WRLCK || range.type == F_UNLCK ? 0 : -EINVAL;
}

void ReleaseLocksOf(LockOwner& owner) {
  for (OwnedLock& owned : owner.held) {
    auto& held = static_cast<HeldLock&>(owned);
    Ref<FileLocks>(held.file)->Remove(held);
  }
}

void DescribeConflict(const LockedRange* found, struct flock& answer) {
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
  wanted.owner = of_file ? &file.locks() : &CurrentProcess().locks;
  if (!of_file) wanted.process = ProcessId();
  RETURN_IF_ERROR(ReadRange(file, request, wanted));
  if (of_file && request.l_pid != 0) return -EINVAL;
  const Ref<FileLocks> locks = FileLocks::Of(file.inode().id(), Family::kRecord);
  if (command == F_GETLK || command == F_OFD_GETLK) {
    if (wanted.type == F_UNLCK) return -EINVAL;
    DescribeConflict(locks->FindConflict(wanted), request);
    return address.Write(request);
  }
  if (wanted.type == F_RDLCK && !file.readable()) return -EBADF;
  if (wanted.type == F_WRLCK && !file.writable()) return -EBADF;
  return locks->Acquire(wanted, command == F_SETLKW || command == F_OFD_SETLKW);
}

bool HoldsLocks(const File& file) {
  return file.kind() == File::Kind::kPath &&
         !static_cast<const PathFile&>(file).locks().held.empty();
}

void ReleaseProcessLocks(PathFile& file) {
  LockOwner& owner = CurrentProcess().locks;
  if (owner.held.empty()) return;
  if (const Ref<FileLocks> locks = FileLocks::Find(file.inode().id(), Family::kRecord)) {
    locks->Acquire({.owner = &owner}, false);
  }
}

void ReleaseAllProcessLocks() { ReleaseLocksOf(CurrentProcess().locks); }

void ReleaseFileLocks(PathFile& file) { ReleaseLocksOf(file.locks()); }

SYSTEM_CALL(flock, (int descriptor, int operation)) {
  const int kind = operation & ~LOCK_NB;
  if (kind != LOCK_SH && kind != LOCK_EX && kind != LOCK_UN) return -EINVAL;
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  PathFile* const opened = PathFile::From(file.get());
  // A socket or a stream has only this open file, so nothing can conflict.
  if (opened == nullptr) return 0;
  const Ref<FileLocks> locks = FileLocks::Of(opened->inode().id(), Family::kFlock);
  LockedRange wanted{.owner = &opened->locks()};
  // As on Linux, a conversion gives up the present lock first.
  locks->Acquire(wanted, false);
  if (kind == LOCK_UN) return 0;
  wanted.type = kind == LOCK_SH ? F_RDLCK : F_WRLCK;
  return locks->Acquire(wanted, (operation & LOCK_NB) == 0);
}

}  // namespace kernel
