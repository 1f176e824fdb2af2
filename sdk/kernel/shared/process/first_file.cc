// The file of the first program, which a process can copy or inspect.

#include <algorithm>
#include <cerrno>

#include "fs/synthetic.h"
#include "host/instances.h"
#include "procfs/executable.h"

namespace kernel {
namespace {

class FirstFile final : public SyntheticInode {
 public:
  explicit FirstFile(uint64_t number) : SyntheticInode(S_IFREG | 0555, number) {}

  long Stat(Status& status) override {
    const long result = SyntheticInode::Stat(status);
    status.size = host::FirstFileSize();
    status.blocks = (status.size + 511) / 512;
    return result;
  }

  long Open(Entry& entry, int flags, Ref<File>& file) override {
    if ((flags & (O_WRONLY | O_RDWR | O_TRUNC)) != 0) return -ETXTBSY;
    return SyntheticInode::Open(entry, flags, file);
  }

  long Read(Bytes to, int64_t offset, MayUnlock) override {
    return static_cast<long>(
        host::ReadFirstFile(to, static_cast<size_t>(std::min(offset, Size()))));
  }

  int64_t Size() override { return static_cast<int64_t>(host::FirstFileSize()); }
};

}  // namespace

Ref<Inode> FirstProgramFile(uint64_t number) { return new FirstFile(number); }

}  // namespace kernel
