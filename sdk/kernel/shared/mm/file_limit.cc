// A call that Linux does not have, for a program of 64 bits whose mapping had to be shortened.

#include <algorithm>

#include "fd/table.h"
#include "fs/hooks.h"
#include "fs/path_file.h"
#include "mm/file_view.h"
#include "system_call.h"

namespace kernel {

// Until the file's last mapping ends, growing it beyond the size fails with EFBIG.
SYSTEM_CALL(limit_mapped_file, (int descriptor, uint32_t low, uint32_t high)) {
  const PathFile* const opened = PathFile::From(Descriptors().Find(descriptor));
  MappedFile* const file = opened != nullptr ? MappedFile::Find(opened->inode()) : nullptr;
  if (file == nullptr) return -EINVAL;
  if (file->size > Join(low, high)) return -EFBIG;
  file->largest_size = std::min(file->largest_size, Join(low, high));
  largest_size_hook = [](Inode& inode) {
    const MappedFile* const mapped = MappedFile::Find(inode);
    return mapped != nullptr ? mapped->largest_size : kLargestFile;
  };
  return 0;
}

}  // namespace kernel
