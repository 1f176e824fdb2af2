#include "fs/fifo.h"

#include "base/hash_index.h"
#include "fs/node.h"
#include "ipc/pipe.h"
#include "system_call.h"

namespace kernel {
namespace {

// The pipe of a FIFO, while it is open.
struct Fifo final : Pipe {
  explicit Fifo(const Status& status) : Pipe(status), id{status.device, status.inode} {}

  const FileId id;
  HashLink link;
};

constinit HashIndex<Fifo> fifos;

Ref<Pipe> PipeOf(const Status& status) {
  const FileId id{status.device, status.inode};
  for (Fifo& fifo : fifos.Find(id.key())) {
    if (fifo.id == id) return &fifo;
  }
  const Ref<Fifo> fifo = MakeRef<Fifo>(status);
  fifos.Insert(*fifo, fifo->link, id.key());
  return fifo;
}

}  // namespace

long OpenFifo(Entry& entry, int flags, Ref<File>& file) {
  Status status;
  RETURN_IF_ERROR(entry.inode().Stat(status));
  const Ref<Pipe> pipe = PipeOf(status);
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
