#include "fs/synthetic.h"

#include <algorithm>

#include "host/clock.h"

namespace kernel {

long SyntheticInode::Stat(Status& status) {
  // A constant time, so that programs which watch a file's time do not see it change.
  static constinit Timespec first_use{};
  if (first_use.seconds == 0) first_use = ToTimespec(host::WallClock());
  status.mode = mode_;
  status.links = is_directory() ? 2 : 1;
  status.device = kSyntheticDevice;
  status.special_device = special_device_;
  status.inode = number_;
  status.accessed = status.modified = status.changed = first_use;
  return 0;
}

uint64_t SyntheticNumber(uint64_t parent, std::string_view name) {
  // FNV-1a.
  uint32_t hash = 2166136261 ^ static_cast<uint32_t>(parent);
  for (const char letter : name) hash = (hash ^ static_cast<uint8_t>(letter)) * 16777619;
  return hash;
}

long TextInode::Stat(Status& status) {
  SyntheticInode::Stat(status);
  if (has_size_) {
    String text;
    Generate(text);
    status.size = text.size();
    status.blocks = (text.size() + 4095) / 4096 * 8;
  }
  return 0;
}

long TextInode::Open(Entry& entry, int flags, Ref<File>& file) {
  Status status;
  SyntheticInode::Stat(status);
  if ((flags & (3 | O_TRUNC)) != 0 && (status.mode & 0222) == 0) return -EACCES;
  return Inode::Open(entry, flags, file);
}

long TextInode::Read(Bytes to, int64_t offset, MayUnlock) {
  if (offset == 0 || text_.empty()) {
    if (Revalidate() < 0) return -ESRCH;
    text_.clear();
    Generate(text_);
  }
  if (offset >= static_cast<int64_t>(text_.size())) return 0;
  const size_t count = std::min(to.size(), text_.size() - static_cast<size_t>(offset));
  std::copy_n(text_.data() + offset, count, to.data());
  return static_cast<long>(count);
}

// Lets O_TRUNC succeed, as in /proc.
long TextInode::Resize(int64_t) { return 0; }

}  // namespace kernel
