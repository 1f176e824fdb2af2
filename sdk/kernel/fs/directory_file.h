// An open directory. It lists the names that the directory had when it was first read after opening
// or rewinding, less those that have been removed since. Positions count these names.

#ifndef BACKTAB_KERNEL_FS_DIRECTORY_FILE_H_
#define BACKTAB_KERNEL_FS_DIRECTORY_FILE_H_

#include <cstdint>

#include "base/containers.h"
#include "base/user_memory.h"
#include "fs/path_file.h"

namespace kernel {

class DirectoryFile final : public PathFile {
 public:
  using PathFile::PathFile;

  // getdents64.
  long ReadEntries(UserAddress buffer, size_t size);

  long Read(IoVector& vector) override;
  long ReadAt(IoVector& vector, int64_t offset) override;
  int64_t Seek(int64_t offset, int whence) override;
  long Sync(bool data_only) override;

 private:
  long NumberAt(size_t position, uint64_t& number);
  // Returns 1 if there is an entry at the position, and 0 if the directory ends before it.
  long ListToPosition();

  // The entries so far, for seeking back. Empty until the first read; then `.` and `..` come first.
  Vector<DirectoryEntry> entries_;
  Ref<Listing> rest_;
  int64_t position_ = 0;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_DIRECTORY_FILE_H_
