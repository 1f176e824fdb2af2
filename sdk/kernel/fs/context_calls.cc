// The calls for the working directory and the umask.

#include <fcntl.h>

#include <utility>

#include "fd/table.h"
#include "fs/context.h"
#include "fs/path_walk.h"
#include "system_call.h"

namespace kernel {
namespace {

long ChangeDirectory(Entry& entry) {
  if (!entry.inode().is_directory()) return -ENOTDIR;
  SetWorkingDirectory(entry);
  return 0;
}

}  // namespace

SYSTEM_CALL(chdir, (UserAddress path)) {
  Ref<Entry> entry;
  RETURN_IF_ERROR(ResolvePath(AT_FDCWD, path, 0, entry, O_DIRECTORY));
  return ChangeDirectory(*entry);
}

SYSTEM_CALL(fchdir, (int descriptor)) {
  File* const file = Descriptors().Find(descriptor);
  return file != nullptr ? ChangeDirectory(*EntryOf(*file)) : -EBADF;
}

SYSTEM_CALL(getcwd, (UserAddress buffer, size_t size)) {
  if (WorkingDirectory().removed()) return -ENOENT;
  for (const Entry* at = &WorkingDirectory(); at != nullptr; at = at->parent()) {
    if (at->HasMoved()) return -ENOENT;
  }
  const String path = WorkingDirectory().Path();
  if (path.size() >= kPathLimit) return -ENAMETOOLONG;
  if (path.size() >= size) return -ERANGE;
  RETURN_IF_ERROR(CopyOut(buffer, path.c_str(), path.size() + 1));
  return static_cast<long>(path.size() + 1);
}

SYSTEM_CALL(umask, (uint32_t mask)) { return std::exchange(CreationMask(), mask & 0777); }

}  // namespace kernel
