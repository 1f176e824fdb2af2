// A file that was opened through the file system. Every File of Kind::kPath is one. The class
// itself is what O_PATH opens.

#ifndef BACKTAB_KERNEL_FS_PATH_FILE_H_
#define BACKTAB_KERNEL_FS_PATH_FILE_H_

#include "base/list.h"
#include "fd/file.h"
#include "fs/entry.h"
#include "fs/inode.h"

namespace kernel {

// Its list node belongs to write_access.cc.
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

  long Stat(Status& status) override;
  long Control(int command, UserAddress argument) override;
  bool CanPoll() const override;
  void DescriptorClosed() override;

 private:
  Ref<Entry> entry_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_PATH_FILE_H_
