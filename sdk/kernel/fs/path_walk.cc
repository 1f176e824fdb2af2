#include "fs/path_walk.h"

#include <fcntl.h>

#include "fd/table.h"
#include "fs/context.h"
#include "fs/path_file.h"
#include "process/standard_streams.h"
#include "system_call.h"

namespace kernel {
namespace {

long OpenAgain(File& source, int flags, Ref<File>& file) {
  if (source.kind() != File::Kind::kStream) return source.OpenAgain(flags, file);
  return OpenStreamAgain(static_cast<StreamFile&>(source).stream(), flags, file);
}

// The inode of a file that was not opened through a path. It does not keep that file open.
class AnonymousInode final : public Inode {
 public:
  // `source` is null unless the file can be opened again.
  AnonymousInode(uint32_t type, const Status& status, Ref<File> source)
      : Inode(type), status_(status), source_(std::move(source)) {}

  long Stat(Status& status) override {
    status = status_;
    return 0;
  }

  long Open(Entry&, int flags, Ref<File>& file) override {
    return source_ ? OpenAgain(*source_, flags, file) : -ENXIO;
  }

  // Programs set the mode of a socket before they bind it. Modes are not enforced.
  long SetMode(uint32_t) override { return 0; }

 private:
  Status status_;
  Ref<File> source_;
};

}  // namespace

Ref<Entry> EntryOf(File& file) {
  Ref<File> source;
  if (file.kind() == File::Kind::kPath) {
    source = &file;
  } else {
    OpenAgain(file, O_PATH, source);
  }
  if (const PathFile* const opened = PathFile::From(source.get())) return &opened->entry();
  Status status;
  file.Stat(status);
  // A regular file's inode has data; this one has none, whatever its status says.
  const uint32_t type = S_ISREG(status.mode) ? 0 : status.mode & S_IFMT;
  return MakeRef<Entry>(nullptr, "", MakeRef<AnonymousInode>(type, status, std::move(source)));
}

long ResolveDescriptor(int descriptor, Ref<Entry>& entry) {
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  entry = EntryOf(*file);
  return 0;
}

long PathWalk::Start(int descriptor, UserAddress path, int flags) {
  String text;
  RETURN_IF_ERROR(CopyStringIn(text, path, kPathLimit));
  return Start(descriptor, std::move(text), flags);
}

long PathWalk::Start(int descriptor, String path, int flags) {
  path_ = std::move(path);
  if (path_.empty() && (flags & AT_EMPTY_PATH) == 0) return -ENOENT;
  is_absolute_ = path_[0] == '/';
  if (is_absolute_) {
    directory_ = &RootDirectory();
  } else if (descriptor == AT_FDCWD) {
    directory_ = &WorkingDirectory();
  } else {
    File* const file = Descriptors().Find(descriptor);
    if (file == nullptr) return -EBADF;
    directory_ = EntryOf(*file);
  }
  return 0;
}

long PathWalk::WalkToLast() {
  for (;;) {
    if (position_ < path_.size() && !directory_->inode().is_directory()) return -ENOTDIR;
    // The string's NUL ends these loops.
    const char* start = &path_[position_];
    while (*start == '/') ++start;
    const char* end = start;
    while (*end != '/' && *end != '\0') ++end;
    name_ = {start, end};
    position_ = end - path_.data();
    if (name_.size() > kLongestName) return -ENAMETOOLONG;
    while (*end == '/') ++end;
    if (*end == '\0') return 0;

    Ref<Entry> child;
    RETURN_IF_ERROR(Lookup(O_DIRECTORY, child));
    if (child->inode().type() == S_IFLNK) {
      RETURN_IF_ERROR(Follow(*child));
    } else {
      directory_ = std::move(child);
    }
  }
}

long PathWalk::Lookup(int intent, Ref<Entry>& entry) const {
  if (has_name()) return directory_->Lookup(name_, intent, entry);
  const bool goes_up = name_.size() == 2 && directory_->parent() != nullptr;
  if (goes_up && !directory_->removed() && directory_->HasMoved()) return -ENOENT;
  entry = goes_up ? directory_->parent() : directory_;
  return 0;
}

long PathWalk::Follow(Entry& link) {
  if (links_left_-- == 0) return -ELOOP;
  String target;
  if (Ref<Entry> entry = link.inode().LinkedEntry()) {
    directory_ = std::move(entry);
  } else {
    RETURN_IF_ERROR(link.inode().ReadLink(target));
    if (target.empty()) return -ENOENT;
    if (target[0] == '/') directory_ = &RootDirectory();
  }
  target.append(&path_[position_], path_.size() - position_);
  path_ = std::move(target);
  position_ = 0;
  return 0;
}

long PathWalk::Resolve(bool follow, int intent, Ref<Entry>& entry) {
  for (;;) {
    RETURN_IF_ERROR(WalkToLast());
    RETURN_IF_ERROR(Lookup(intent, entry));
    const bool is_link = has_name() && entry->inode().type() == S_IFLNK;
    if (!is_link || !(follow || has_trailing_slash())) break;
    RETURN_IF_ERROR(Follow(*entry));
  }
  return has_trailing_slash() && !entry->inode().is_directory() ? -ENOTDIR : 0;
}

long PathWalk::WalkToNewName(bool for_directory) {
  RETURN_IF_ERROR(WalkToLast());
  if (!has_name()) return -EEXIST;
  const Entry* const known = directory_->FindDirectory(name_);
  if (known != nullptr && !(for_directory && known->is_stored_on_demand())) return -EEXIST;
  if (!for_directory && IsReserved()) return -EEXIST;
  if (has_trailing_slash() && !for_directory) {
    Ref<Entry> entry;
    RETURN_IF_ERROR(Lookup(Inode::kNoOpen, entry));
    return -EEXIST;
  }
  return directory_->PrepareToAdd();
}

long ResolvePath(int descriptor, UserAddress path, int flags, Ref<Entry>& entry, int intent) {
  PathWalk walk;
  RETURN_IF_ERROR(walk.Start(descriptor, path, flags));
  return walk.Resolve((flags & AT_SYMLINK_NOFOLLOW) == 0, intent, entry);
}

}  // namespace kernel
