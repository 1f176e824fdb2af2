// The calls that resize files, give advice about them, and commit disks.

#include <fcntl.h>

#include "fd/table.h"
#include "fs/context.h"
#include "fs/hooks.h"
#include "fs/path_file.h"
#include "fs/path_walk.h"
#include "fs/regular_file.h"
#include "fs/write_access.h"
#include "system_call.h"

namespace kernel {
namespace {

// Null unless the file is a regular one.
Entry* RegularEntry(File& file) {
  const PathFile* const opened = PathFile::From(&file);
  return opened != nullptr && opened->inode().is_regular() ? &opened->entry() : nullptr;
}

long SyncDisks() {
  long result = mapping_hooks.before_sync != nullptr ? mapping_hooks.before_sync(nullptr) : 0;
  for (const Ref<Entry>& disk : Disks()) {
    if (const long synced = disk->inode().Sync(false, {}); synced < 0) result = synced;
  }
  return result;
}

}  // namespace

SYSTEM_CALL(truncate64, (UserAddress path, uint32_t low, uint32_t high)) {
  const int64_t size = Join(low, high);
  if (size < 0) return -EINVAL;
  Ref<Entry> entry;
  RETURN_IF_ERROR(ResolvePath(AT_FDCWD, path, 0, entry, O_WRONLY));
  Inode& inode = entry->inode();
  if (!inode.is_regular()) return inode.is_directory() ? -EISDIR : -EINVAL;
  RETURN_IF_ERROR(CheckWriteAccess(inode));
  Ref<File> file;
  // Opening checks that the file may be written. O_PATH keeps inotify from seeing it closed.
  RETURN_IF_ERROR(inode.Open(*entry, O_WRONLY | O_PATH, file));
  return ResizeFile(*entry, size);
}

SYSTEM_CALL(ftruncate64, (int descriptor, uint32_t low, uint32_t high)) {
  const int64_t size = Join(low, high);
  if (size < 0) return -EINVAL;
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  Entry* const entry = RegularEntry(*file);
  return entry != nullptr && file->writable() ? ResizeFile(*entry, size) : -EINVAL;
}

// Nothing can be reserved, as on file systems that copy on write: the file only gets its size.
SYSTEM_CALL(fallocate, (int descriptor, int mode, uint32_t offset_low, uint32_t offset_high,
                        uint32_t size_low, uint32_t size_high)) {
  const int64_t offset = Join(offset_low, offset_high);
  const int64_t size = Join(size_low, size_high);
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  if (offset < 0 || size <= 0) return -EINVAL;
  if ((mode & ~FALLOC_FL_KEEP_SIZE) != 0) return -EOPNOTSUPP;
  if (!file->writable()) return -EBADF;
  Entry* const entry = RegularEntry(*file);
  if (entry == nullptr) return file->kind() == File::Kind::kPipe ? -ESPIPE : -ENODEV;
  if (size > kLargestFile - offset) return -EFBIG;
  const int64_t present = entry->inode().Size();
  RETURN_IF_ERROR(present);
  return mode == 0 && offset + size > present ? ResizeFile(*entry, offset + size) : 0;
}

// The host reads ahead by what it sees.
SYSTEM_CALL(fadvise64_64,
            (int descriptor, uint32_t, uint32_t, uint32_t low, uint32_t high, int advice)) {
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  if (file->kind() == File::Kind::kPipe) return -ESPIPE;
  return Join(low, high) < 0 || advice < 0 || advice > POSIX_FADV_NOREUSE ? -EINVAL : 0;
}

SYSTEM_CALL(readahead, (int descriptor)) {
  const Ref<File> file = GetFile(descriptor);
  if (!file || !file->readable()) return -EBADF;
  return RegularEntry(*file) != nullptr ? 0 : -EINVAL;
}

SYSTEM_CALL(sync, ()) {
  SyncDisks();
  return 0;
}

SYSTEM_CALL(syncfs, (int descriptor)) {
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  // Node.js has no call that commits a file system of the host.
  const PathFile* const opened = PathFile::From(file.get());
  return opened != nullptr && opened->inode().IsShared() ? -ENOSYS : SyncDisks();
}

SYSTEM_CALL(sync_file_range, (int descriptor, uint32_t offset_low, uint32_t offset_high,
                              uint32_t size_low, uint32_t size_high, unsigned flags)) {
  const int64_t offset = Join(offset_low, offset_high);
  const int64_t size = Join(size_low, size_high);
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  constexpr unsigned kWriteAndWait = SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
  if ((flags & ~(kWriteAndWait | SYNC_FILE_RANGE_WAIT_BEFORE)) != 0 || offset < 0 || size < 0 ||
      size > INT64_MAX - offset) {
    return -EINVAL;
  }
  const PathFile* const opened = PathFile::From(file.get());
  if (opened == nullptr || opened->inode().type() == S_IFCHR) return -ESPIPE;
  // Linux writes no metadata and leaves the data in the device's cache, so it promises nothing.
  if (opened->inode().IsSimulated()) return 0;
  // The host starts writing back by itself.
  return (flags & kWriteAndWait) == kWriteAndWait ? file->Sync(true) : 0;
}

}  // namespace kernel
