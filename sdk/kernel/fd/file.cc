#include "fd/file.h"

#include <cerrno>

namespace kernel {

long File::Read(IoVector&) { return -EINVAL; }

long File::Write(IoVector&) { return -EINVAL; }

long File::ReadAt(IoVector&, int64_t) { return -ESPIPE; }

long File::WriteAt(IoVector&, int64_t) { return -ESPIPE; }

int64_t File::Seek(int64_t, int) { return -ESPIPE; }

long File::Stat(Status& status) {
  status.mode = 0600;
  status.inode = 1;
  return 0;
}

long File::Sync(bool) { return -EINVAL; }
long File::SyncLastWrite(bool) { return 0; }

long File::Ioctl(uint32_t, UserAddress) { return -ENOTTY; }

long File::Control(int, UserAddress) { return -EINVAL; }

bool File::CanPoll() const { return true; }

Events File::Readiness(Events) { return kReadable | kWritable; }

long File::OpenAgain(int, Ref<File>&) { return -ENXIO; }

void File::DescriptorClosed() {}

WaitLine File::LineFor(Events events) {
  const auto holds = [](void* file, Events wanted) {
    return (static_cast<File*>(file)->Readiness(wanted) & wanted) != 0;
  };
  return {waiters_, events | POLLERR | POLLHUP, holds, this};
}

long File::WaitFor(Events events, const char* purpose, Nanoseconds deadline) {
  if (nonblocking()) return -EAGAIN;
  return waiters_.Wait(events | POLLERR | POLLHUP, deadline, purpose);
}

}  // namespace kernel
