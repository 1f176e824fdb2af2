// Parts for trees that the kernel generates, such as /proc. Their inodes are usually created by
// each Lookup and live as long as they are used.

#ifndef BACKTAB_KERNEL_FS_SYNTHETIC_H_
#define BACKTAB_KERNEL_FS_SYNTHETIC_H_

#include <cstdint>
#include <string_view>

#include "base/containers.h"
#include "fs/inode.h"

namespace kernel {

// Derive from this and override Lookup and List for a directory, ReadLink and perhaps LinkedEntry
// for a link, or Open for a device, which may return any File, also an existing one. As it is, it
// is an empty directory.
class SyntheticInode : public Inode {
 public:
  // `mode` has the type and the permissions. `number` is st_ino: see SyntheticNumber.
  SyntheticInode(uint32_t mode, uint64_t number, uint64_t special_device = 0)
      : Inode(mode & S_IFMT), mode_(mode), number_(number), special_device_(special_device) {}

  long Stat(Status& status) override;

 private:
  uint32_t mode_;
  uint64_t number_;
  uint64_t special_device_;
};

// An inode number for a child, from its parent's number and its name.
uint64_t SyntheticNumber(uint64_t parent, std::string_view name);

// A regular file whose text is generated whenever it is read from its start.
class TextInode : public SyntheticInode {
 public:
  // With `has_size`, stat reports the size of the text, as in /etc; otherwise 0, as in /proc.
  TextInode(uint32_t permissions, uint64_t number, bool has_size)
      : SyntheticInode(S_IFREG | permissions, number), has_size_(has_size) {}

  long Stat(Status& status) override;
  // EACCES for writing unless the permissions allow it; override Write then.
  long Open(Entry& entry, int flags, Ref<File>& file) override;
  long Read(Bytes to, int64_t offset, MayUnlock may_unlock) override;
  long Resize(int64_t size) override;

 protected:
  // Appends to an empty string.
  virtual void Generate(String& text) = 0;

 private:
  String text_;
  bool has_size_;
};

// procfs/ defines these two directories.

// Holds `proc`, `sys` and `etc`. They appear in the root where the disk lacks the name, and a
// directory that the disk has too is searched after the disk's.
Ref<Inode> MachineRoot();

// Holds what /dev has besides null, zero, full, random, urandom and shm.
Ref<Inode> MachineDevices();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_SYNTHETIC_H_
