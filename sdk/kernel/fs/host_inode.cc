#include "fs/host_inode.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>

#include "fs/entry.h"
#include "fs/regular_file.h"
#include "fs/remembered_modes.h"
#include "fs/utf8.h"
#include "host/simulator.h"
#include "system_call.h"
#include "wait/scheduler.h"
#include "wait/thread_hooks.h"

namespace kernel {
namespace {

using host::FileHandle;
using host::kNoFile;

constexpr uint32_t kExt4Magic = 0xef53;

// The most that one read brings from the store at a time, so that it stays in the host's cache.
constexpr size_t kLargestLoad = 4 << 20;

struct Volume : Allocated {
  uint64_t device = 0;
  bool read_only = false;
  bool is_shared = false;
  bool is_simulated = false;
};

// A name or a link's target as the host takes it. Only a shared volume has those that are not
// UTF-8.
class HostName {
 public:
  HostName(const Volume& volume, std::string_view name) : text_(name) {
    if (volume.is_shared) text_ = escaped_ = EscapeBytes(name);
  }
  HostName(const HostName&) = delete;
  HostName& operator=(const HostName&) = delete;

  bool is_valid() const { return IsUtf8(text_); }
  operator std::string_view() const { return text_; }

 private:
  String escaped_;
  std::string_view text_;
};

// The access mode that the host's handle needs for these open flags.
int HostAccess(int flags) {
  const int access = flags & 3;
  if (access == 3 || (access == O_RDONLY && (flags & O_TRUNC) != 0)) return O_RDWR;
  return access;
}

class HostListing final : public Listing {
 public:
  HostListing(const Volume& volume, int32_t handle) : volume_(volume), handle_(handle) {}
  ~HostListing() override { host::CloseListing(handle_); }

  long Continue(Vector<DirectoryEntry>& entries) override {
    DirectoryEntry entry{};
    if (const long read = host::ReadListing(handle_, entry.name, entry.type); read <= 0)
      return read;
    if (volume_.is_shared) entry.name = UnescapeBytes(entry.name);
    entries.push_back(std::move(entry));
    return 0;
  }

 private:
  const Volume& volume_;
  const int32_t handle_;
};

// The inode either has handles, or only a name and the status from its lookup. The second kind
// saves stat an open and a close. It lasts for one call, except for a symbolic link under O_PATH.
class HostInode final : public Inode {
 public:
  HostInode(uint32_t type, const void* volume) : Inode(type, volume) {}

  void Adopt(FileHandle file, int access) {
    if (access != O_WRONLY) reader_ = file;
    if (access != O_RDONLY) writer_ = file;
  }

  long Stat(Status& status) override {
    if (is_open()) {
      RETURN_IF_ERROR(host::StatAt(handle(), "", status));
    } else {
      status = status_;
    }
    RETURN_IF_ERROR(host::CompleteStatus(base(), relative_name(), status));
    if (!IsShared()) status.device = disk().device;
    if (RemembersModes()) {
      if (const uint32_t mode = RecallMode({status.device, status.inode})) status.mode = mode;
    }
    return 0;
  }

  long Open(Entry& entry, int flags, Ref<File>& file) override {
    if (is_special()) return Inode::Open(entry, flags, file);
    const int access = HostAccess(flags);
    if (access != O_WRONLY && reader_ == kNoFile) RETURN_IF_ERROR(AddHandle(entry, O_RDONLY));
    if (access != O_RDONLY && writer_ == kNoFile) RETURN_IF_ERROR(AddHandle(entry, O_WRONLY));
    if (is_directory()) {
      RETURN_IF_ERROR(CheckPermission(R_OK));
      return Inode::Open(entry, flags, file);
    }
    // Each open file description is told of a failed write-back, so it syncs by its own handle.
    Ref<HostInode> own;
    if (IsSimulated()) {
      const long reopened = host::Reopen(handle(), O_RDONLY);
      RETURN_IF_ERROR(reopened);
      own = MakeRef<HostInode>(type(), volume());
      own->Adopt(static_cast<FileHandle>(reopened), O_RDONLY);
    }
    // Another host's devices are read and written like files.
    file = NewRegularFile(entry, flags, own.get());
    return 0;
  }

  long SetMode(uint32_t permissions) override {
    if (!host::HasFileExtensions()) {
      RememberMode(id(), type() | permissions);
      return 0;
    }
    const uint32_t mode = (is_special() ? type() : 0) | permissions;
    if (is_open()) return host::SetMode(handle(), mode);
    const long file = OpenWithoutAccess();
    RETURN_IF_ERROR(file);
    const long result = host::SetMode(static_cast<FileHandle>(file), mode);
    host::CloseFile(static_cast<FileHandle>(file));
    return result;
  }

  long SetTimes(Timespec accessed, Timespec modified) override {
    return host::SetTimesAt(base(), relative_name(), accessed, modified);
  }

  long GetSpace(Space& space) override {
    if (!host::HasFileExtensions()) return -ENOSYS;
    space.magic = kExt4Magic;
    const FileHandle file = base();
    const Unlocked unlocked;
    return host::GetSpace(file, space.capacity, space.free);
  }

  bool IsReadOnly() const override { return disk().read_only; }

  bool IsShared() const override { return disk().is_shared; }

  bool IsSimulated() const override { return disk().is_simulated; }

  // Opens the file for that access. The shim checks the permission before the file's type.
  long CheckPermission(int wanted) override {
    if (!IsShared() || wanted == 0 || type() == S_IFLNK) return 0;
    const long file = is_open() ? handle() : OpenWithoutAccess();
    RETURN_IF_ERROR(file);
    const int access = wanted == R_OK ? O_RDONLY : wanted == W_OK ? O_WRONLY : O_RDWR;
    const long opened = host::Reopen(static_cast<FileHandle>(file), access);
    if (!is_open()) host::CloseFile(static_cast<FileHandle>(file));
    if (opened >= 0) host::CloseFile(static_cast<FileHandle>(opened));
    return opened >= 0 || opened == -EISDIR || opened == -ETXTBSY ? 0 : opened;
  }

  long ReadLink(String& target) override {
    RETURN_IF_ERROR(host::ReadLinkAt(base(), name_, target));
    if (IsShared()) target = UnescapeBytes(target);
    return 0;
  }

  long Read(Bytes to, int64_t offset, MayUnlock may_unlock) override {
    size_t done = 0;
    for (bool at_end = false; done < to.size() && !at_end;) {
      const int64_t position = offset + static_cast<int64_t>(done);
      const long count = ReadSome(to.subspan(done), position, may_unlock, at_end);
      if (count < 0 && done == 0) return count;
      if (count <= 0) break;
      done += count;
    }
    return static_cast<long>(done);
  }

  long Write(ConstBytes from, int64_t offset, MayUnlock may_unlock) override {
    const FileHandle file = writer_;
    if (file == kNoFile) return -EBADF;
    if (may_unlock == MayUnlock::kNo) return host::WriteFile(file, from, offset);
    const Unlocked unlocked;
    return host::WriteFile(file, from, offset);
  }

  long Append(ConstBytes from) override {
    return writer_ == kNoFile ? -EBADF : host::AppendFile(writer_, from);
  }

  int64_t Size() override {
    Status status;
    RETURN_IF_ERROR(host::StatAt(base(), relative_name(), status));
    return static_cast<int64_t>(status.size);
  }

  long Resize(int64_t size) override {
    return writer_ == kNoFile ? -EINVAL : host::ResizeFile(writer_, size);
  }

  long Sync(bool data_only, FileRange range) override {
    RETURN_IF_ERROR(EnsureOpen());
    const FileHandle file = handle();
    if (IsSimulated()) host::AnnounceSync(range.begin, range.end);
    const Unlocked unlocked;
    return host::SyncFile(file, data_only);
  }

  int32_t HostHandle() const override { return reader_; }

  void MarkStores(bool begins) override {
    if (IsSimulated()) host::MarkStores(handle(), begins);
  }

  long Lookup(std::string_view bytes, int intent, Ref<Inode>& child) override {
    const HostName name(disk(), bytes);
    if (!name.is_valid()) return -ENOENT;
    RETURN_IF_ERROR(EnsureOpen());
    if (intent != kNoOpen) {
      const long result = OpenChild(name, intent, child);
      // After other errors the caller needs to see what is there: a symbolic link, perhaps.
      if (result == 0 || result == -ENOENT) return result;
    }
    Ref<HostInode> found = NewChild(0, name);
    RETURN_IF_ERROR(host::StatAt(handle(), name, found->status_));
    found->set_type(found->status_.mode);
    found->RecallType();
    child = found;
    return 0;
  }

  long StartListing(Ref<Listing>& listing) override {
    const long opened = host::OpenListing(handle());
    RETURN_IF_ERROR(opened);
    listing = MakeRef<HostListing>(disk(), static_cast<int32_t>(opened));
    return 0;
  }

  long NumberOf(std::string_view name, uint64_t& number) override {
    Status status;
    const long result = host::CompleteStatus(handle(), HostName(disk(), name), status);
    number = status.inode;
    return result;
  }

  long Create(std::string_view bytes, uint32_t mode, Ref<Inode>& child) override {
    const HostName name(disk(), bytes);
    RETURN_IF_ERROR(PrepareName(name));
    Ref<HostInode> made = NewChild(mode & S_IFMT, name);
    if (S_ISDIR(mode)) {
      RETURN_IF_ERROR(host::CreateDirectoryAt(handle(), name));
      RETURN_IF_ERROR(made->EnsureOpen());
    } else {
      if (bytes.empty() && !host::HasFileExtensions()) return -EOPNOTSUPP;
      const long file = bytes.empty() ? host::CreateUnnamed(handle())
                                      : host::OpenAt(handle(), name, O_RDWR | O_CREAT | O_EXCL);
      RETURN_IF_ERROR(file);
      made->Adopt(static_cast<FileHandle>(file), O_RDWR);
    }
    child = made;
    if (IsShared()) return made->SetFirstMode(mode);
    if (mode != (S_IFREG | 0644) && mode != (S_IFDIR | 0755)) return made->SetMode(mode & 07777);
    if (RemembersModes()) RememberMode(made->id(), 0);
    return 0;
  }

  long Symlink(std::string_view bytes, std::string_view target, int depth) override {
    const HostName name(disk(), bytes);
    RETURN_IF_ERROR(PrepareName(name));
    const HostName host_target(disk(), target);
    if (!host_target.is_valid()) return -EILSEQ;
    String stored;
    if (target.front() == '/' && !host::HasFileExtensions()) {
      // WASI refuses absolute targets. This one leads to the same place until the link is moved.
      stored.append(".");
      for (int i = 0; i < depth; ++i) stored.append("/..");
    }
    stored.append(std::string_view(host_target));
    return host::SymlinkAt(handle(), name, stored);
  }

  long Link(std::string_view bytes, Entry& source) override {
    const HostName name(disk(), bytes);
    RETURN_IF_ERROR(PrepareName(name));
    const HostInode& file = Of(source.inode());
    if (file.is_open() && host::HasFileExtensions()) {
      return host::LinkAt(file.handle(), "", handle(), name);
    }
    if (source.removed()) return -ENOENT;
    return host::LinkAt(Of(source.parent()->inode()).handle(), HostName(disk(), source.name()),
                        handle(), name);
  }

  long Rename(std::string_view bytes, Inode& to, std::string_view new_bytes,
              bool exchange) override {
    if (exchange && !host::HasFileExtensions()) return -EINVAL;
    const HostName name(disk(), bytes);
    const HostName new_name(disk(), new_bytes);
    if (!name.is_valid()) return -ENOENT;
    RETURN_IF_ERROR(EnsureOpen());
    RETURN_IF_ERROR(Of(to).PrepareName(new_name));
    return host::RenameAt(handle(), name, Of(to).handle(), new_name, exchange);
  }

  long Remove(std::string_view bytes, bool directory) override {
    const HostName name(disk(), bytes);
    if (!name.is_valid()) return -ENOENT;
    RETURN_IF_ERROR(EnsureOpen());
    return host::RemoveAt(handle(), name, directory);
  }

  // In backtab a disk belongs to one program.
  bool IsCacheable() const override {
    return is_open() && host::HasFileExtensions() && !IsShared();
  }

 private:
  ~HostInode() override {
    if (reader_ != kNoFile) host::CloseFile(reader_);
    if (writer_ != kNoFile && writer_ != reader_) host::CloseFile(writer_);
  }

  static HostInode& Of(Inode& inode) { return static_cast<HostInode&>(inode); }
  const Volume& disk() const { return *static_cast<const Volume*>(volume()); }

  FileHandle handle() const { return writer_ != kNoFile ? writer_ : reader_; }
  bool is_open() const { return handle() != kNoFile; }

  bool is_special() const { return type() == S_IFSOCK || type() == S_IFIFO; }

  // How the host's functions find this file.
  FileHandle base() const { return is_open() ? handle() : directory_->handle(); }
  std::string_view relative_name() const { return is_open() ? std::string_view() : name_; }

  Ref<HostInode> NewChild(uint32_t type, std::string_view name) {
    Ref<HostInode> child = MakeRef<HostInode>(type, volume());
    child->directory_ = this;
    child->name_.append(name);
    return child;
  }

  long OpenChild(std::string_view name, int intent, Ref<Inode>& child) {
    const int access = HostAccess(intent);
    // Except on a disk, Create must see each new file to give it its mode.
    const int wanted = O_DIRECTORY | (host::HasFileExtensions() && !IsShared() ? O_CREAT : 0);
    const long file = host::OpenAt(handle(), name, access | (intent & wanted));
    RETURN_IF_ERROR(file);
    const Ref<HostInode> opened = MakeRef<HostInode>(S_IFDIR, volume());
    opened->Adopt(static_cast<FileHandle>(file), access);
    if ((intent & O_DIRECTORY) == 0) {
      const long type = host::GetType(opened->handle());
      RETURN_IF_ERROR(type);
      opened->set_type(static_cast<uint32_t>(type));
      opened->RecallType();
    }
    child = opened;
    return 0;
  }

  // To other hosts, sockets and FIFOs are empty regular files.
  void RecallType() {
    if (!is_regular() || !RemembersModes()) return;
    if (const uint32_t mode = RecallMode(id())) set_type(mode & S_IFMT);
  }

  long EnsureOpen() {
    if (is_open()) return 0;
    const long file = host::OpenAt(base(), name_, O_RDONLY | (is_directory() ? O_DIRECTORY : 0));
    RETURN_IF_ERROR(file);
    reader_ = static_cast<FileHandle>(file);
    return 0;
  }

  // For an inode without handles. It works whatever the file's mode forbids.
  long OpenWithoutAccess() { return host::OpenAt(base(), name_, O_PATH); }

  // The host has applied its own umask. Like Linux, this lets a directory inherit S_ISGID, and
  // succeeds on a file system without modes.
  long SetFirstMode(uint32_t mode) {
    Status status;
    RETURN_IF_ERROR(Stat(status));
    const uint32_t permissions = (mode & 01777) | (status.mode & S_ISGID);
    if (is_special()) return SetMode(permissions);
    if (permissions != (status.mode & 07777)) SetMode(permissions);
    return 0;
  }

  long PrepareName(const HostName& name) { return name.is_valid() ? EnsureOpen() : -EILSEQ; }

  long AddHandle(Entry& entry, int access) {
    long file = -ENOENT;
    if (is_open() && host::HasFileExtensions()) {
      file = host::Reopen(handle(), access);
    } else if (!entry.removed()) {
      file = host::OpenAt(Of(entry.parent()->inode()).handle(), HostName(disk(), entry.name()),
                          access);
    }
    RETURN_IF_ERROR(file);
    Adopt(static_cast<FileHandle>(file), access);
    return 0;
  }

  long ReadSome(Bytes to, int64_t offset, MayUnlock may_unlock, bool& at_end) {
    const FileHandle file = reader_;
    if (file == kNoFile) return -EBADF;
    // Waiting with the kernel lock harms only other threads.
    const bool may_wait = may_unlock == MayUnlock::kNo || thread_hooks == nullptr;
    const long count = host::ReadFile(file, to, offset, may_wait, at_end);
    if (count != -EAGAIN || !host::HasFileExtensions()) return count;
    to = to.first(std::min(to.size(), kLargestLoad));
    {
      const Unlocked unlocked;
      RETURN_IF_ERROR(host::LoadFile(file, to.size(), offset));
    }
    return host::ReadFile(file, to, offset, true, at_end);
  }

  // These may be the same handle. Neither changes once it is set.
  FileHandle reader_ = kNoFile;
  FileHandle writer_ = kNoFile;

  Ref<HostInode> directory_;
  String name_;
  Status status_;
};

}  // namespace

Ref<Inode> NewHostRoot(const host::Preopen& preopen, uint64_t device) {
  auto* const volume = new Volume;
  volume->device = device;
  volume->read_only = preopen.read_only;
  volume->is_shared = preopen.is_shared;
  volume->is_simulated = preopen.is_simulated;
  const Ref<HostInode> root = MakeRef<HostInode>(S_IFDIR, volume);
  root->Adopt(preopen.directory, O_RDONLY);
  return root;
}

}  // namespace kernel
