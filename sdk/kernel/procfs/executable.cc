#include "procfs/executable.h"

#include <cerrno>

#include "fs/synthetic.h"

namespace kernel {
namespace {

class UnreadableFile final : public SyntheticInode {
 public:
  explicit UnreadableFile(uint64_t number) : SyntheticInode(S_IFREG | 0111, number) {}

  long Open(Entry&, int, Ref<File>&) override { return -EACCES; }
};

}  // namespace

Ref<Inode> FirstProgramFile(uint64_t number) { return new UnreadableFile(number); }

}  // namespace kernel
