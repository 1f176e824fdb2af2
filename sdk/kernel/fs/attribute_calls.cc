// The calls that change modes, owners and times, and those for extended attributes.

#include <fcntl.h>
#include <sys/inotify.h>

#include "fs/hooks.h"
#include "fs/path_walk.h"
#include "process/identity.h"
#include "system_call.h"

namespace kernel {
namespace {

// Resolves the path, or the descriptor if the path is null.
long FindForChange(int descriptor, UserAddress path, int flags, Ref<Entry>& entry) {
  if ((flags & ~(AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH)) != 0) return -EINVAL;
  RETURN_IF_ERROR(path != 0 ? ResolvePath(descriptor, path, flags, entry)
                            : ResolveDescriptor(descriptor, entry));
  if (entry->is_stored_on_demand() && entry->inode().is_directory()) {
    RETURN_IF_ERROR(entry->PrepareToAdd());
  }
  return entry->inode().IsReadOnly() ? -EROFS : 0;
}

long ChangeMode(int descriptor, UserAddress path, uint32_t mode, int flags) {
  Ref<Entry> entry;
  RETURN_IF_ERROR(FindForChange(descriptor, path, flags, entry));
  if (entry->inode().type() == S_IFLNK) return -EOPNOTSUPP;
  RETURN_IF_ERROR(entry->inode().SetMode(mode & 07777));
  ReportChange(*entry, IN_ATTRIB);
  return 0;
}

// One user owns everything, so only a call that changes nothing succeeds.
long ChangeOwner(int descriptor, UserAddress path, uint32_t user, uint32_t group, int flags) {
  constexpr uint32_t kUnchanged = UINT32_MAX;
  Ref<Entry> entry;
  RETURN_IF_ERROR(FindForChange(descriptor, path, flags, entry));
  if ((user != kUnchanged && user != kUserId) || (group != kUnchanged && group != kGroupId)) {
    return -EPERM;
  }
  // This sets the time of the last change. Some files have none that could be set.
  Status status;
  if (!entry->inode().IsShared() && entry->inode().Stat(status) == 0)
    entry->inode().SetTimes({0, UTIME_OMIT}, status.modified);
  if (user != kUnchanged || group != kUnchanged) ReportChange(*entry, IN_ATTRIB);
  return 0;
}

long ReadNewTime(User<Timespec> address, Timespec& time) {
  RETURN_IF_ERROR(address.Read(time));
  // The upper half is padding in a 32-bit program.
  time.nanoseconds = static_cast<int32_t>(time.nanoseconds);
  return 0;
}

bool IsValid(Timespec time) {
  return time.nanoseconds == UTIME_NOW || time.nanoseconds == UTIME_OMIT ||
         (time.nanoseconds >= 0 && time.nanoseconds < kSecond);
}

// No file system here has extended attributes: `result` is the answer for a file that exists.
long AnswerForPath(UserAddress path, int flags, long result) {
  Ref<Entry> entry;
  RETURN_IF_ERROR(ResolvePath(AT_FDCWD, path, flags, entry));
  return result;
}

long AnswerForDescriptor(int descriptor, long result) {
  Ref<Entry> entry;
  RETURN_IF_ERROR(ResolveDescriptor(descriptor, entry));
  return result;
}

}  // namespace

SYSTEM_CALL(fchmod, (int descriptor, uint32_t mode)) { return ChangeMode(descriptor, 0, mode, 0); }

SYSTEM_CALL(fchmodat, (int directory, UserAddress path, uint32_t mode)) {
  return path == 0 ? -EFAULT : ChangeMode(directory, path, mode, 0);
}

SYSTEM_CALL(fchmodat2, (int directory, UserAddress path, uint32_t mode, int flags)) {
  return path == 0 ? -EFAULT : ChangeMode(directory, path, mode, flags);
}

SYSTEM_CALL(fchown, (int descriptor, uint32_t user, uint32_t group)) {
  return ChangeOwner(descriptor, 0, user, group, 0);
}

SYSTEM_CALL(fchownat, (int directory, UserAddress path, uint32_t user, uint32_t group, int flags)) {
  return path == 0 ? -EFAULT : ChangeOwner(directory, path, user, group, flags);
}

SYSTEM_CALL(utimensat_time64, (int directory, UserAddress path, User<Timespec> times, int flags)) {
  Timespec accessed{0, UTIME_NOW};
  Timespec modified{0, UTIME_NOW};
  if (times) {
    RETURN_IF_ERROR(ReadNewTime(times, accessed));
    RETURN_IF_ERROR(ReadNewTime(times + 1, modified));
  }
  const bool sets_accessed = accessed.nanoseconds != UTIME_OMIT;
  const bool sets_modified = modified.nanoseconds != UTIME_OMIT;
  if (!sets_accessed && !sets_modified) return 0;
  if (path == 0 && directory == AT_FDCWD) return -EFAULT;
  if (path == 0 && flags != 0) return -EINVAL;
  Ref<Entry> entry;
  RETURN_IF_ERROR(FindForChange(directory, path, flags, entry));
  if (!IsValid(accessed) || !IsValid(modified)) return -EINVAL;
  RETURN_IF_ERROR(entry->inode().SetTimes(accessed, modified));
  const uint32_t event = !sets_accessed ? IN_MODIFY : sets_modified ? IN_ATTRIB : IN_ACCESS;
  ReportChange(*entry, event | kAttributeSet);
  return 0;
}

#define ATTRIBUTE_CALLS(name, result)                                              \
  SYSTEM_CALL(name, (UserAddress path)) { return AnswerForPath(path, 0, result); } \
  SYSTEM_CALL(l##name, (UserAddress path)) {                                       \
    return AnswerForPath(path, AT_SYMLINK_NOFOLLOW, result);                       \
  }                                                                                \
  SYSTEM_CALL(f##name, (int descriptor)) { return AnswerForDescriptor(descriptor, result); }

ATTRIBUTE_CALLS(getxattr, -EOPNOTSUPP)
ATTRIBUTE_CALLS(setxattr, -EOPNOTSUPP)
ATTRIBUTE_CALLS(removexattr, -EOPNOTSUPP)
ATTRIBUTE_CALLS(listxattr, 0)

}  // namespace kernel
