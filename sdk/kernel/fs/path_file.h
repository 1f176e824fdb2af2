// A file that was opened through the file system. Every File of Kind::kPath is one. The class
// itself is what O_PATH opens.

#ifndef BACKTAB_KERNEL_FS_PATH_FILE_H_
#define BACKTAB_KERNEL_FS_PATH_FILE_H_

#include "base/hash_index.h"
#include "base/list.h"
#include "fd/file.h"
#include "fs/entry.h"
#include "fs/inode.h"
#include "fs/lock_owner.h"

namespace kernel {

// Its list node and its hash link belong to write_access.cc.
class PathFile : public File, public ListNode<PathFile> {
 public:
  PathFile(Entry& entry, int flags) : File(Kind::kPath, flags), entry_(&entry) {}
  ~PathFile() override;

  // Null if the file is of another kind.
  static PathFile* From(File* file) {
    return file != nullptr && file->kind() == Kind::kPath ? static_cast<PathFile*>(file) : nullptr;
  }

  // entry().Path() is the target of /proc/self/fd/N.
  Entry& entry() const { return *entry_; }
  Inode& inode() const { return entry_->inode(); }

  LockOwner& locks() { return locks_; }
  const LockOwner& locks() const { return locks_; }
  HashLink& link() { return link_; }

  long Stat(Status& status) override;
  long Control(int command, UserAddress argument) override;
  bool CanPoll() const override;
  void DescriptorClosed() override;

 private:
  Ref<Entry> entry_;
  LockOwner locks_;
  HashLink link_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_PATH_FILE_H_
