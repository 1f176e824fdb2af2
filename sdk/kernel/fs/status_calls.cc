// The calls that read the status of files and file systems.

#include <fcntl.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "fd/table.h"
#include "fs/path_walk.h"
#include "process/identity.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's struct statx. Its times have the layout of a Timespec.
struct ExtendedStatus {
  uint32_t mask;
  uint32_t block_size;
  uint64_t attributes;
  uint32_t links;
  uint32_t user;
  uint32_t group;
  uint32_t mode;
  uint64_t inode;
  uint64_t size;
  uint64_t blocks;
  uint64_t attributes_mask;
  Timespec accessed;
  Timespec born;
  Timespec changed;
  Timespec modified;
  uint32_t special_major;
  uint32_t special_minor;
  uint32_t device_major;
  uint32_t device_minor;
  uint64_t spare[14];
};
static_assert(sizeof(ExtendedStatus) == 256);

constexpr uint32_t kBasicFields = 0x7ff;       // STATX_BASIC_STATS
constexpr uint32_t kReservedField = 1U << 31;  // STATX__RESERVED
constexpr int kSyncFlags = 0x6000;             // AT_STATX_SYNC_TYPE
constexpr int kValidFlags = 0x20;              // ST_VALID

long FindStatus(int directory, UserAddress path, int flags, Status& status) {
  if ((flags & AT_EMPTY_PATH) != 0 && directory != AT_FDCWD) {
    char first = '\0';
    if (path != 0) RETURN_IF_ERROR(User<char>(path).Read(first));
    if (first == '\0') {
      File* const file = Descriptors().Find(directory);
      return file != nullptr ? file->Stat(status) : -EBADF;
    }
  }
  Ref<Entry> entry;
  RETURN_IF_ERROR(ResolvePath(directory, path, flags, entry));
  return entry->inode().Stat(status);
}

long WriteSpace(const Entry* entry, size_t size, User<struct statfs> result) {
  if (size != sizeof(struct statfs)) return -EINVAL;
  while (entry->is_stored_on_demand()) entry = entry->parent();
  const Ref<Inode> inode = &entry->inode();
  Space space;
  RETURN_IF_ERROR(inode->GetSpace(space));
  constexpr int kBlock = 4096;
  struct statfs status = {};
  status.f_type = space.magic;
  status.f_bsize = status.f_frsize = kBlock;
  // Each file takes at least a block.
  status.f_blocks = status.f_files = space.capacity / kBlock;
  status.f_bfree = status.f_bavail = status.f_ffree = space.free / kBlock;
  status.f_fsid.__val[0] = static_cast<int>(inode->id().device);
  status.f_namelen = kLongestName;
  status.f_flags = kValidFlags | (inode->IsReadOnly() ? ST_RDONLY : 0);
  return result.Write(status);
}

// Modes are not enforced, as for root, except by the host in its directories.
long CheckAccess(int directory, UserAddress path, int wanted, int flags) {
  if ((wanted & ~(R_OK | W_OK | X_OK)) != 0) return -EINVAL;
  if ((flags & ~(AT_EACCESS | AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH)) != 0) return -EINVAL;
  Ref<Entry> entry;
  RETURN_IF_ERROR(ResolvePath(directory, path, flags, entry));
  Inode& inode = entry->inode();
  if ((wanted & W_OK) != 0 && inode.IsReadOnly()) return -EROFS;
  RETURN_IF_ERROR(inode.CheckPermission(wanted & ~X_OK));
  if ((wanted & X_OK) == 0 || inode.is_directory()) return 0;
  Status status;
  RETURN_IF_ERROR(inode.Stat(status));
  return (status.mode & 0111) != 0 ? 0 : -EACCES;
}

}  // namespace

SYSTEM_CALL(statx, (int directory, UserAddress path, int flags, uint32_t mask,
                    User<ExtendedStatus> result)) {
  if ((flags & ~(AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT | kSyncFlags)) != 0 ||
      (flags & kSyncFlags) == kSyncFlags || (mask & kReservedField) != 0) {
    return -EINVAL;
  }
  Status status;
  RETURN_IF_ERROR(FindStatus(directory, path, flags, status));
  return result.Write({
      .mask = kBasicFields,
      .block_size = status.block_size,
      .attributes = 0,
      .links = status.links,
      .user = kUserId,
      .group = kGroupId,
      .mode = status.mode,
      .inode = status.inode,
      .size = status.size,
      .blocks = status.blocks,
      .attributes_mask = 0,
      .accessed = status.accessed,
      .born = {},
      .changed = status.changed,
      .modified = status.modified,
      .special_major = major(status.special_device),
      .special_minor = minor(status.special_device),
      .device_major = major(status.device),
      .device_minor = minor(status.device),
      .spare = {},
  });
}

SYSTEM_CALL(statfs64, (UserAddress path, size_t size, User<struct statfs> result)) {
  Ref<Entry> entry;
  RETURN_IF_ERROR(ResolvePath(AT_FDCWD, path, 0, entry));
  return WriteSpace(entry.get(), size, result);
}

SYSTEM_CALL(fstatfs64, (int descriptor, size_t size, User<struct statfs> result)) {
  File* const file = Descriptors().Find(descriptor);
  if (file == nullptr) return -EBADF;
  return WriteSpace(EntryOf(*file).get(), size, result);
}

SYSTEM_CALL(faccessat, (int directory, UserAddress path, int wanted)) {
  return CheckAccess(directory, path, wanted, 0);
}

SYSTEM_CALL(faccessat2, (int directory, UserAddress path, int wanted, int flags)) {
  return CheckAccess(directory, path, wanted, flags);
}

}  // namespace kernel
