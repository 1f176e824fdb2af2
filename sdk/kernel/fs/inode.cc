#include "fs/inode.h"

#include "fs/directory_file.h"
#include "fs/fifo.h"
#include "fs/hooks.h"
#include "fs/regular_file.h"
#include "system_call.h"

namespace kernel {

constinit MappingHooks mapping_hooks = {};

namespace {

// The result of adding a name to a directory that cannot be changed.
long RefuseName(Inode& directory, std::string_view name) {
  Ref<Inode> child;
  return directory.Lookup(name, Inode::kNoOpen, child) == 0 ? -EEXIST : -EACCES;
}

}  // namespace

void AddEntry(Vector<DirectoryEntry>& entries, std::string_view name, uint32_t type) {
  DirectoryEntry& entry = entries.emplace_back();
  entry.name.append(name);
  entry.type = type;
}

FileId Inode::id() {
  if (Status status; id_.device == 0 && Stat(status) == 0) id_ = {status.device, status.inode};
  return id_;
}

long Inode::Open(Entry& entry, int flags, Ref<File>& file) {
  if (type_ == S_IFIFO && OpenFifo != nullptr) return OpenFifo(entry, flags, file);
  if (is_directory()) {
    file = MakeRef<DirectoryFile>(entry, flags);
  } else if (is_regular()) {
    file = NewRegularFile(entry, flags);
  } else {
    return -ENXIO;
  }
  return 0;
}

long Inode::SetMode(uint32_t) { return -EPERM; }
long Inode::SetTimes(Timespec, Timespec) { return -EPERM; }
long Inode::GetSpace(Space&) { return 0; }
bool Inode::IsReadOnly() const { return false; }
bool Inode::IsShared() const { return false; }
bool Inode::IsSimulated() const { return false; }
long Inode::CheckPermission(int) { return 0; }
long Inode::Revalidate() { return 0; }

long Inode::ReadLink(String&) { return -EINVAL; }
Ref<Entry> Inode::LinkedEntry() { return nullptr; }

long Inode::Read(Bytes, int64_t, MayUnlock) { return -EINVAL; }
long Inode::Write(ConstBytes, int64_t, MayUnlock) { return -EINVAL; }

long Inode::Append(ConstBytes) { return -EINVAL; }
int64_t Inode::Size() {
  Status status;
  RETURN_IF_ERROR(Stat(status));
  return static_cast<int64_t>(status.size);
}

long Inode::Resize(int64_t) { return -EINVAL; }
long Inode::Sync(bool, FileRange) { return 0; }
void Inode::MarkStores(bool) {}
int* Inode::seals() { return nullptr; }

long Inode::Lookup(std::string_view, int, Ref<Inode>&) { return -ENOENT; }
long Inode::List(Vector<DirectoryEntry>&) { return 0; }
long Inode::StartListing(Ref<Listing>&) { return 0; }

long Inode::NumberOf(std::string_view name, uint64_t& number) {
  Ref<Inode> child;
  RETURN_IF_ERROR(Lookup(name, kNoOpen, child));
  number = child->id().inode;
  return 0;
}

long Inode::Create(std::string_view name, uint32_t, Ref<Inode>&) {
  return name.empty() ? -EOPNOTSUPP : RefuseName(*this, name);
}

long Inode::Symlink(std::string_view name, std::string_view, int) {
  return RefuseName(*this, name);
}

long Inode::Link(std::string_view name, Entry&) { return RefuseName(*this, name); }

long Inode::Rename(std::string_view name, Inode&, std::string_view, bool) {
  return Remove(name, false);
}

long Inode::Remove(std::string_view name, bool) {
  Ref<Inode> child;
  RETURN_IF_ERROR(Lookup(name, kNoOpen, child));
  return -EACCES;
}

bool Inode::IsCacheable() const { return false; }

}  // namespace kernel
