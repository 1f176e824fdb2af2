// pipe2, tee and vmsplice.

#include <sys/stat.h>

#include "fd/table.h"
#include "host/clock.h"
#include "ipc/pipe.h"
#include "system_call.h"

namespace kernel {
namespace {

constexpr unsigned kSpliceFlags = SPLICE_F_MOVE | SPLICE_F_NONBLOCK | SPLICE_F_MORE | SPLICE_F_GIFT;

// The number that Linux usually gives to its file system of pipes.
constexpr uint64_t kPipeDevice = 13;

constinit uint64_t last_inode = 0;

PipeEnd* AsPipeEnd(File& file) {
  return file.kind() == File::Kind::kPipe ? static_cast<PipeEnd*>(&file) : nullptr;
}

}  // namespace

SYSTEM_CALL(pipe2, (UserAddress result, int flags)) {
  if ((flags & ~(O_CLOEXEC | O_NONBLOCK | O_DIRECT)) != 0) return -EINVAL;
  int ends[2];
  if (!IsUserRange(result, sizeof ends)) return -EFAULT;

  Status status{.mode = S_IFIFO | 0600, .device = kPipeDevice, .inode = ++last_inode};
  status.accessed = status.modified = status.changed = ToTimespec(host::WallClock());
  const Ref<Pipe> pipe = MakeRef<Pipe>(status);
  const bool close_on_exec = (flags & O_CLOEXEC) != 0;
  const Ref<File> reader = pipe->AddEnd(O_RDONLY | (flags & O_NONBLOCK));
  const Ref<File> writer = pipe->AddEnd(O_WRONLY | (flags & ~O_CLOEXEC));

  ends[0] = static_cast<int>(Descriptors().Add(reader, close_on_exec));
  RETURN_IF_ERROR(ends[0]);
  ends[1] = static_cast<int>(Descriptors().Add(writer, close_on_exec));
  if (ends[1] < 0) {
    Descriptors().Close(ends[0]);
    return ends[1];
  }
  return CopyOut(result, ends, sizeof ends);
}

SYSTEM_CALL(tee, (int input, int output, size_t size, unsigned flags)) {
  if ((flags & ~kSpliceFlags) != 0) return -EINVAL;
  if (size == 0) return 0;
  const Ref<File> source = GetFile(input);
  const Ref<File> target = GetFile(output);
  if (!source || !target || !source->readable() || !target->writable()) return -EBADF;
  PipeEnd* const from = AsPipeEnd(*source);
  PipeEnd* const to = AsPipeEnd(*target);
  if (from == nullptr || to == nullptr || &from->pipe() == &to->pipe()) return -EINVAL;
  return from->Duplicate(
      *to, size, (flags & SPLICE_F_NONBLOCK) != 0 || from->nonblocking() || to->nonblocking());
}

SYSTEM_CALL(vmsplice,
            (int descriptor, User<IoVector::Segment> segments, size_t count, unsigned flags)) {
  if ((flags & ~kSpliceFlags) != 0) return -EINVAL;
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  IoVector vector;
  RETURN_IF_ERROR(
      vector.Import(segments, count, file->writable() ? WindowUse::kRead : WindowUse::kFill));
  if (vector.remaining() == 0) return 0;
  PipeEnd* const end = AsPipeEnd(*file);
  if (end == nullptr) return -EBADF;
  const bool nonblocking = (flags & SPLICE_F_NONBLOCK) != 0;
  if (!end->writable()) return end->Take(vector, nonblocking);
  // Unlike write, it waits only for the first room.
  for (;;) {
    const long result = end->Put(vector, true);
    if (result != -EAGAIN || nonblocking) return result;
    RETURN_IF_ERROR(end->waiters().Wait(kWritable, kNever, "room in a pipe"));
  }
}

}  // namespace kernel
