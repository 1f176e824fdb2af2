#include "fs/memory_inode.h"

#include <fcntl.h>

#include <algorithm>
#include <cstring>

#include "base/hash_index.h"
#include "base/interval_tree.h"
#include "fs/context.h"
#include "fs/entry.h"
#include "fs/regular_file.h"
#include "host/clock.h"
#include "system_call.h"

namespace kernel {
namespace {

constexpr uint32_t kTmpfsMagic = 0x01021994;
// Half of a program's address space, as tmpfs takes half of the memory.
constexpr int64_t kCapacity = int64_t{2} << 30;

// Its address also identifies the volume.
constinit uint64_t last_number = 0;
constinit uint64_t bytes_in_use = 0;

Timespec WallTime() { return ToTimespec(host::WallClock()); }

class MemoryInode;

// A name in a directory.
struct Child : IntervalNode, Allocated {
  String name;
  Ref<MemoryInode> inode;
  const MemoryInode* directory = nullptr;
  // Its place in listings. A later name has a higher one.
  int64_t place = 0;
  HashLink link;
};

// By directory and name.
constinit HashIndex<Child> names;
constinit int64_t next_place = 0;

// One class for all types, since it is linked into every program that opens a file.
class MemoryInode final : public Inode {
 public:
  explicit MemoryInode(uint32_t mode) : Inode(mode & S_IFMT, &last_number) {
    status_.mode = mode;
    status_.links = is_directory() ? 1 : 0;
    status_.device = kMemoryDevice;
    status_.inode = ++last_number;
    Touch();
    status_.accessed = status_.modified;
  }

  long Stat(Status& status) override {
    status = status_;
    return 0;
  }

  long SetMode(uint32_t permissions) override {
    status_.mode = type() | permissions;
    status_.changed = WallTime();
    return 0;
  }

  long SetTimes(Timespec accessed, Timespec modified) override {
    status_.changed = WallTime();
    SetTime(status_.accessed, accessed);
    SetTime(status_.modified, modified);
    return 0;
  }

  long GetSpace(Space& space) override {
    space = {kTmpfsMagic, kCapacity, kCapacity - std::min<uint64_t>(kCapacity, bytes_in_use)};
    return 0;
  }

  long ReadLink(String& target) override {
    target.append(reinterpret_cast<const char*>(data_.data()), stored_);
    return 0;
  }

  long Read(Bytes to, int64_t offset, MayUnlock) override {
    if (offset >= length()) return 0;
    const auto count = static_cast<size_t>(std::min<uint64_t>(to.size(), length() - offset));
    const auto start = static_cast<size_t>(std::min<uint64_t>(offset, stored_));
    const size_t copied = std::min(count, stored_ - start);
    std::copy_n(data_.data() + start, copied, to.data());
    std::fill_n(to.data() + copied, count - copied, 0);
    return static_cast<long>(count);
  }

  long Write(ConstBytes from, int64_t offset, MayUnlock) override {
    const int64_t end = offset + static_cast<int64_t>(from.size());
    if (end > length() && (seals_ & F_SEAL_GROW) != 0) return -EPERM;
    if (end >= kCapacity || !Store(static_cast<size_t>(end))) return -ENOSPC;
    std::copy(from.begin(), from.end(), data_.data() + offset);
    status_.size = std::max(length(), end);
    Touch();
    return static_cast<long>(from.size());
  }

  long Resize(int64_t new_size) override {
    if (new_size != length() &&
        (seals_ & (new_size < length() ? F_SEAL_SHRINK : F_SEAL_GROW)) != 0) {
      return -EPERM;
    }
    SetStored(static_cast<size_t>(std::min<uint64_t>(stored_, new_size)));
    if (stored_ == 0) data_ = Buffer();
    status_.size = new_size;
    Touch();
    return 0;
  }

  int* seals() override { return is_regular() ? &seals_ : nullptr; }

  long Lookup(std::string_view name, int, Ref<Inode>& child) override {
    const Child* const found = Find(name);
    if (found == nullptr) return -ENOENT;
    child = found->inode;
    return 0;
  }

  long StartListing(Ref<Listing>& listing) override {
    listing = MakeRef<Children>(*this);
    return 0;
  }

  long Create(std::string_view name, uint32_t mode, Ref<Inode>& child) override {
    child = MakeRef<MemoryInode>(mode);
    return name.empty() ? 0 : Add(name, Of(*child));
  }

  long Symlink(std::string_view name, std::string_view target, int) override {
    const Ref<MemoryInode> link = MakeRef<MemoryInode>(S_IFLNK | 0777);
    const ConstBytes text(reinterpret_cast<const uint8_t*>(target.data()), target.size());
    RETURN_IF_ERROR(link->Write(text, 0, MayUnlock::kNo));
    return Add(name, *link);
  }

  long Link(std::string_view name, Entry& source) override {
    MemoryInode& file = Of(source.inode());
    return file.status_.links == 0 && file.had_name_ ? -ENOENT : Add(name, file);
  }

  long Rename(std::string_view name, Inode& to, std::string_view new_name, bool exchange) override {
    Child* const source = Find(name);
    Child* const target = Of(to).Find(new_name);
    if (source == nullptr || (exchange && target == nullptr)) return -ENOENT;
    const Ref<MemoryInode> moved = source->inode;
    const Ref<MemoryInode> other = target != nullptr ? target->inode : nullptr;
    if (moved.get() == other.get()) return 0;
    if (other && !exchange) RETURN_IF_ERROR(other->PrepareRemoval(moved->is_directory()));
    // A name that stays keeps its place, so that no listing misses it.
    if (exchange) {
      Replace(*source, *other);
    } else {
      Take(*source);
    }
    if (target == nullptr) return Of(to).Add(new_name, *moved);
    Of(to).Replace(*target, *moved);
    return 0;
  }

  long Remove(std::string_view name, bool directory) override {
    Child* const found = Find(name);
    if (found == nullptr) return -ENOENT;
    RETURN_IF_ERROR(found->inode->PrepareRemoval(directory));
    Take(*found);
    return 0;
  }

 private:
  class Children final : public Listing {
   public:
    explicit Children(MemoryInode& directory) : directory_(&directory) {}

    long Continue(Vector<DirectoryEntry>& entries) override {
      if (const Child* const child = directory_->children_.In(next_, end_).front()) {
        AddEntry(entries, child->name, child->inode->type());
        next_ = child->place + 1;
      }
      return 0;
    }

   private:
    const Ref<MemoryInode> directory_;
    int64_t next_ = 0;
    const int64_t end_ = next_place;
  };

  ~MemoryInode() override { SetStored(0); }

  static MemoryInode& Of(Inode& inode) { return static_cast<MemoryInode&>(inode); }

  int64_t length() const { return static_cast<int64_t>(status_.size); }

  void Touch() { status_.modified = status_.changed = WallTime(); }

  void SetTime(Timespec& time, Timespec wanted) const {
    if (wanted.nanoseconds == UTIME_OMIT) return;
    time = wanted.nanoseconds == UTIME_NOW ? status_.changed : wanted;
  }

  void SetStored(size_t count) {
    bytes_in_use = bytes_in_use - stored_ + count;
    stored_ = count;
    status_.blocks = (count + 4095) / 4096 * 8;
  }

  // Makes data_ hold at least this many of the file's bytes.
  bool Store(size_t count) {
    if (count <= stored_) return true;
    if (count > data_.size()) {
      Buffer larger(std::max(count, data_.size() + data_.size() / 2));
      if (!larger) return false;
      std::copy_n(data_.data(), stored_, larger.data());
      data_ = std::move(larger);
    }
    std::fill_n(data_.data() + stored_, count - stored_, 0);
    SetStored(count);
    return true;
  }

  Child* Find(std::string_view name) {
    for (Child& child : names.Find(KeyOfName(this, name))) {
      if (child.directory == this && child.name == name) return &child;
    }
    return nullptr;
  }

  // Checks that the inode may lose its name, and drops a directory's link to itself.
  long PrepareRemoval(bool as_directory) {
    if (is_directory() != as_directory) return as_directory ? -ENOTDIR : -EISDIR;
    if (!children_.empty()) return -ENOTEMPTY;
    if (as_directory) --status_.links;
    return 0;
  }

  void CountLink(MemoryInode& inode, int change) {
    inode.status_.links += change;
    if (inode.is_directory()) status_.links += change;
    Touch();
    inode.status_.changed = status_.changed;
  }

  long Add(std::string_view name, MemoryInode& inode) {
    if (Find(name) != nullptr) return -EEXIST;
    auto* const child = new Child;
    child->name.append(name);
    child->inode = &inode;
    child->directory = this;
    child->place = next_place++;
    children_.Insert(*child, child->place, child->place + 1);
    names.Insert(*child, child->link, KeyOfName(this, name));
    inode.had_name_ = true;
    CountLink(inode, 1);
    return 0;
  }

  void Replace(Child& child, MemoryInode& inode) {
    CountLink(*child.inode, -1);
    child.inode = &inode;
    CountLink(inode, 1);
  }

  void Take(Child& child) {
    CountLink(*child.inode, -1);
    children_.Remove(child);
    delete &child;
  }

  Status status_;
  int seals_ = F_SEAL_SEAL;
  bool had_name_ = false;
  // The first stored_ bytes of the file; the rest are zeros.
  Buffer data_;
  size_t stored_ = 0;
  IntervalTree<Child> children_;
};

}  // namespace

Ref<Inode> NewMemoryDirectory() { return MakeRef<MemoryInode>(S_IFDIR | 01777); }

Ref<File> NewMemoryFile(std::string_view name, int seals) {
  const Ref<Inode> inode = MakeRef<MemoryInode>(S_IFREG | 0777);
  *inode->seals() = seals;
  String full_name("memfd:");
  full_name.append(name);
  const Ref<Entry> entry = MakeRef<Entry>(&RootDirectory(), full_name, inode);
  entry->MarkRemoved();
  entry->ForbidLinks();
  return NewRegularFile(*entry, O_RDWR | O_LARGEFILE);
}

}  // namespace kernel
