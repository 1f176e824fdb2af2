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
  long Start();
  // Reads on until entries_ has the present position, or the listing ends.
  long ListToPosition();
  long NumberAt(size_t position, uint64_t& number);

  // Empty until the first read; then it starts with `.` and `..`.
  Vector<DirectoryEntry> entries_;
  // Null if entries_ is complete.
  Ref<Listing> listing_;
  // The failure of listing_, which lasts until the directory is rewound.
  long error_ = 0;
  int64_t position_ = 0;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_DIRECTORY_FILE_H_
