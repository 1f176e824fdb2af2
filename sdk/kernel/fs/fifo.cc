#include "fs/fifo.h"

#include "fs/node.h"
#include "ipc/pipe.h"
#include "system_call.h"

namespace kernel {
namespace {

struct Fifo : ListNode<>, Allocated {
  FileId id;
  Ref<Pipe> pipe;
};

constinit List<Fifo> fifos;

}  // namespace

long OpenFifo(Entry& entry, int flags, Ref<File>& file) {
  Status status;
  RETURN_IF_ERROR(entry.inode().Stat(status));
  const FileId id{status.device, status.inode};
  Ref<Pipe> pipe;
  for (const Fifo& fifo : fifos) {
    if (fifo.pipe->references() == 1) {
      delete &fifo;
    } else if (fifo.id == id) {
      pipe = fifo.pipe;
    }
  }
  if (!pipe) {
    auto* const fifo = new Fifo;
    fifo->id = id;
    fifo->pipe = pipe = MakeRef<Pipe>(status);
    fifos.PushBack(*fifo);
  }
  RETURN_IF_ERROR(pipe->Open(flags, file));
  static_cast<PipeEnd&>(*file).set_fifo(*MakeRef<PathFile>(entry, flags));
  return 0;
}

SYSTEM_CALL(mknodat, (int directory, UserAddress path, uint32_t mode)) {
  const uint32_t type = (mode & S_IFMT) == 0 ? S_IFREG : mode & S_IFMT;
  if (type == S_IFDIR || type == S_IFCHR || type == S_IFBLK) return -EPERM;
  if (type != S_IFREG && type != S_IFIFO && type != S_IFSOCK) return -EINVAL;
  PathWalk walk;
  RETURN_IF_ERROR(walk.Start(directory, path));
  Ref<Entry> entry;
  return CreateNode(walk, type | (mode & 07777), entry);
}

}  // namespace kernel
