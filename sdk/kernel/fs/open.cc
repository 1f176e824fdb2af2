// Opening and creating files.

#include <fcntl.h>
#include <sys/inotify.h>

#include "fd/table.h"
#include "fs/context.h"
#include "fs/hooks.h"
#include "fs/path_file.h"
#include "fs/path_walk.h"
#include "fs/regular_file.h"
#include "fs/write_access.h"
#include "procfs/text.h"
#include "system_call.h"

namespace kernel {
namespace {

// O_TMPFILE is this and O_DIRECTORY.
constexpr int kUnnamed = O_TMPFILE & ~O_DIRECTORY;
constexpr int kPathFlags = O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
// The flags that F_GETFL does not report.
constexpr int kCreationFlags = O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC | O_CLOEXEC;

bool Writes(int flags) { return (flags & (3 | O_TRUNC)) != 0; }

long CreateIn(Entry& directory, std::string_view name, uint32_t permissions, Ref<Entry>& entry) {
  RETURN_IF_ERROR(directory.PrepareToAdd());
  Ref<Inode> inode;
  RETURN_IF_ERROR(directory.inode().Create(name, S_IFREG | permissions, inode));
  if (name.empty()) {
    String label = "#";
    AppendNumber(label, inode->id().inode);
    entry = MakeRef<Entry>(&directory, label, inode);
    entry->MarkRemoved();
  } else {
    entry = MakeRef<Entry>(&directory, name, inode);
    ReportChange(*entry, IN_CREATE);
  }
  return 0;
}

// Whether a new file may take the place of this default, as the disk's own /etc/hosts does.
bool MayBeReplaced(const Entry& entry) {
  return entry.is_default() &&
         (!entry.parent()->is_default() || entry.parent()->is_stored_on_demand());
}

long CopyContents(Inode& from, Inode& to) {
  uint8_t piece[256];
  for (int64_t offset = 0;;) {
    const long count = from.Read(piece, offset, MayUnlock::kNo);
    if (count <= 0) return count;
    RETURN_IF_ERROR(to.Write(ConstBytes(piece, count), offset, MayUnlock::kNo));
    offset += count;
  }
}

// Resolves a path for O_CREAT. Returns 1 if it has created the file, else 0 or a negative errno.
long FindOrCreate(PathWalk& walk, int flags, uint32_t permissions, Ref<Entry>& entry) {
  // One call to the host opens or creates the file, unless we must know which of the two it did.
  const int intent = permissions == 0644 && change_hook == nullptr ? flags : flags & ~O_CREAT;
  Ref<Inode> replaced;
  for (;;) {
    RETURN_IF_ERROR(walk.WalkToLast());
    if (walk.has_name() && walk.has_trailing_slash()) return -EISDIR;
    if (walk.IsReserved()) return (flags & O_EXCL) != 0 ? -EEXIST : -EISDIR;
    if ((flags & O_EXCL) != 0) {
      if (!walk.has_name() || walk.directory().FindDirectory(walk.name())) return -EEXIST;
      break;
    }
    const long result = walk.Lookup(intent, entry);
    if (result == -ENOENT) break;
    RETURN_IF_ERROR(result);
    if (!walk.has_name()) return 0;
    if (Writes(flags) && MayBeReplaced(*entry)) {
      if ((flags & O_TRUNC) == 0 && entry->inode().is_regular()) replaced = &entry->inode();
      break;
    }
    if (entry->inode().type() != S_IFLNK || (flags & O_NOFOLLOW) != 0) return 0;
    RETURN_IF_ERROR(walk.Follow(*entry));
  }
  const long created = CreateIn(walk.directory(), walk.name(), permissions, entry);
  // Another process of the host has been faster.
  if (created == -EEXIST && (flags & O_EXCL) == 0) return walk.Lookup(flags & ~O_CREAT, entry);
  RETURN_IF_ERROR(created);
  if (replaced) RETURN_IF_ERROR(CopyContents(*replaced, entry->inode()));
  return 1;
}

// Returns as FindOrCreate does.
long Find(PathWalk& walk, int flags, uint32_t permissions, Ref<Entry>& entry) {
  if ((flags & O_CREAT) != 0) return FindOrCreate(walk, flags, permissions, entry);
  const bool unnamed = (flags & kUnnamed) != 0;
  RETURN_IF_ERROR(walk.Resolve((flags & O_NOFOLLOW) == 0, unnamed ? O_DIRECTORY : flags, entry));
  if ((flags & O_DIRECTORY) != 0 && !entry->inode().is_directory()) return -ENOTDIR;
  if (!unnamed) return 0;
  const Ref<Entry> directory = entry;
  RETURN_IF_ERROR(CreateIn(*directory, "", permissions, entry));
  if ((flags & O_EXCL) != 0) entry->ForbidLinks();
  return 1;
}

long Open(Entry& entry, int flags, bool is_new, Ref<File>& file) {
  Inode& inode = entry.inode();
  if (inode.type() == S_IFLNK) return -ELOOP;
  if (inode.is_directory() && (Writes(flags) || (flags & O_CREAT) != 0)) return -EISDIR;
  if (inode.is_regular() && Writes(flags)) RETURN_IF_ERROR(CheckWriteAccess(inode));
  RETURN_IF_ERROR(inode.Open(entry, flags & ~(kCreationFlags & ~(O_TRUNC | O_NOCTTY)), file));
  file->set_flags(file->flags() & ~(O_TRUNC | O_NOCTTY));
  if (inode.is_regular() && file->writable()) TakeWriteAccess(static_cast<PathFile&>(*file));
  ReportChange(entry, IN_OPEN);
  return (flags & O_TRUNC) != 0 && !is_new && inode.is_regular() ? ResizeFile(entry, 0) : 0;
}

}  // namespace

SYSTEM_CALL(openat, (int directory, UserAddress path, int flags, uint32_t mode)) {
  if ((flags & O_PATH) != 0) flags &= kPathFlags;
  if ((flags & (O_CREAT | O_DIRECTORY)) == (O_CREAT | O_DIRECTORY)) return -EINVAL;
  if ((flags & kUnnamed) != 0 && ((flags & O_DIRECTORY) == 0 || (flags & 3) == O_RDONLY)) {
    return -EINVAL;
  }
  PathWalk walk;
  RETURN_IF_ERROR(walk.Start(directory, path));
  if (!Descriptors().HasRoom()) return -EMFILE;
  Ref<Entry> entry;
  const long created = Find(walk, flags, mode & 07777 & ~CreationMask(), entry);
  RETURN_IF_ERROR(created);
  Ref<File> file;
  if ((flags & O_PATH) != 0) {
    file = MakeRef<PathFile>(*entry, flags & ~O_CLOEXEC);
  } else {
    RETURN_IF_ERROR(Open(*entry, flags, created != 0, file));
  }
  return Descriptors().Add(std::move(file), (flags & O_CLOEXEC) != 0);
}

}  // namespace kernel
