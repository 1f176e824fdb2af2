#include "ipc/eventfd.h"

#include <sys/eventfd.h>

#include <cstdint>

#include "fd/table.h"
#include "system_call.h"

namespace kernel {
namespace {

class EventFd final : public File {
 public:
  EventFd(uint64_t count, int flags)
      : File(Kind::kEventFd, O_RDWR | (flags & EFD_NONBLOCK)),
        count_(count),
        is_semaphore_((flags & EFD_SEMAPHORE) != 0) {}

  long Read(IoVector& vector) override {
    if (vector.remaining() < sizeof count_) return -EINVAL;
    WaitLine::Place place;
    while (count_ == 0) {
      RETURN_IF_ERROR(nonblocking() ? -EAGAIN : place.Wait(reading_, kNever, "an eventfd"));
    }
    const uint64_t value = is_semaphore_ ? 1 : count_;
    count_ -= value;
    waiters().Notify(kWritable);
    return static_cast<long>(
        vector.CopyOut({reinterpret_cast<const uint8_t*>(&value), sizeof value}));
  }

  long Write(IoVector& vector) override {
    uint64_t value = 0;
    if (vector.remaining() < sizeof value) return -EINVAL;
    vector.CopyIn({reinterpret_cast<uint8_t*>(&value), sizeof value});
    if (value > kLargestCount) return -EINVAL;
    while (value > kLargestCount - count_) {
      RETURN_IF_ERROR(WaitFor(kWritable, "room in an eventfd"));
    }
    count_ += value;
    waiters().Notify(kReadable);
    return sizeof value;
  }

  void Increment() {
    if (count_ < kLargestCount) ++count_;
    waiters().Notify(kReadable);
  }

  int64_t Seek(int64_t /*offset*/, int /*whence*/) override { return 0; }

  Events Readiness(Events /*interest*/) override {
    return (count_ > 0 ? POLLIN : 0) | (count_ < kLargestCount ? POLLOUT : 0);
  }

 private:
  static constexpr uint64_t kLargestCount = UINT64_MAX - 1;

  uint64_t count_;
  bool is_semaphore_;
  WaitLine reading_ = LineFor(kReadable);
};

}  // namespace

void IncrementEventFd(File& file) { static_cast<EventFd&>(file).Increment(); }

SYSTEM_CALL(eventfd2, (unsigned count, int flags)) {
  if ((flags & ~(EFD_CLOEXEC | EFD_NONBLOCK | EFD_SEMAPHORE)) != 0) return -EINVAL;
  return Descriptors().Add(MakeRef<EventFd>(count, flags), (flags & EFD_CLOEXEC) != 0);
}

}  // namespace kernel
