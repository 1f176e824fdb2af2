#include "fs/directory_file.h"

#include <sys/inotify.h>
#include <unistd.h>

#include <cstddef>
#include <cstring>

#include "fd/table.h"
#include "fs/hooks.h"
#include "fs/path_walk.h"
#include "fs/regular_file.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's struct linux_dirent64, with room for the longest name and its padding.
struct Record {
  uint64_t inode;
  int64_t next_position;
  uint16_t size;
  uint8_t type;
  char name[kLongestName + 6];
};

}  // namespace

long DirectoryFile::NumberAt(size_t position, uint64_t& number) {
  if (position > 1) return inode().NumberOf(entries_[position].name, number);
  const Entry* const parent = position == 1 && !entry().is_mount() ? entry().parent() : nullptr;
  number = (parent != nullptr ? parent->inode() : inode()).id().inode;
  return 0;
}

long DirectoryFile::Start() {
  Vector<DirectoryEntry> entries;
  AddEntry(entries, ".", S_IFDIR);
  AddEntry(entries, "..", S_IFDIR);
  RETURN_IF_ERROR(inode().StartListing(listing_));
  if (!listing_) RETURN_IF_ERROR(inode().List(entries));
  entries_.swap(entries);
  return 0;
}

long DirectoryFile::ListToPosition() {
  while (position_ >= static_cast<int64_t>(entries_.size())) {
    if (!listing_) return error_;
    const size_t before = entries_.size();
    error_ = listing_->Continue(entries_);
    if (error_ < 0 || entries_.size() == before) listing_ = nullptr;
  }
  return 0;
}

long DirectoryFile::ReadEntries(UserAddress buffer, size_t size) {
  if (entry().removed()) return -ENOENT;
  if (entries_.empty()) RETURN_IF_ERROR(Start());
  size_t done = 0;
  for (;; ++position_) {
    if (const long error = ListToPosition(); error < 0 && done == 0) return error;
    if (position_ >= static_cast<int64_t>(entries_.size())) break;
    const auto position = static_cast<size_t>(position_);
    const auto& [name, type] = entries_[position];
    if (name.size() > kLongestName) continue;
    Record record;
    record.size = static_cast<uint16_t>((offsetof(Record, name) + name.size() + 8) & ~7U);
    if (record.size > size - done) {
      if (done == 0) return -EINVAL;
      break;
    }
    const long found = NumberAt(position, record.inode);
    if (found == -ENOENT) continue;
    if (found < 0) record.inode = UINT64_MAX;
    record.next_position = position_ + 1;
    record.type = static_cast<uint8_t>(type >> 12);
    std::memset(record.name, 0, record.size - offsetof(Record, name));
    std::memcpy(record.name, name.data(), name.size());
    RETURN_IF_ERROR(CopyOut(buffer + done, &record, record.size));
    done += record.size;
  }
  ReportChange(entry(), IN_ACCESS);
  return static_cast<long>(done);
}

long DirectoryFile::Read(IoVector&) { return -EISDIR; }

long DirectoryFile::ReadAt(IoVector&, int64_t) { return -EISDIR; }

int64_t DirectoryFile::Seek(int64_t offset, int whence) {
  if (whence == SEEK_END) return position_ = INT64_MAX;
  if (whence != SEEK_SET && whence != SEEK_CUR) return -EINVAL;
  int64_t position = 0;
  if (__builtin_add_overflow(whence == SEEK_CUR ? position_ : 0, offset, &position) ||
      position < 0) {
    return -EINVAL;
  }
  if (position == 0) {
    entries_.clear();
    listing_ = nullptr;
    error_ = 0;
  }
  return position_ = position;
}

// To a simulated disk, a full sync of its root means sync().
long DirectoryFile::Sync(bool data_only) {
  return SyncInode(inode(), data_only || inode().IsSimulated());
}

SYSTEM_CALL(getdents64, (int descriptor, UserAddress buffer, size_t size)) {
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  PathFile* const opened = PathFile::From(file.get());
  if (opened == nullptr || !opened->inode().is_directory()) return -ENOTDIR;
  return static_cast<DirectoryFile*>(opened)->ReadEntries(buffer, size);
}

}  // namespace kernel
