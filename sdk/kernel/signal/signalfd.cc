// signalfd: a file from which each thread reads its own pending signals and the process's.

#include <fcntl.h>
#include <sys/signalfd.h>

#include <cstddef>
#include <cstdint>

#include "fd/file.h"
#include "fd/owner.h"
#include "fd/table.h"
#include "signal/outside.h"
#include "signal/pending.h"
#include "system_call.h"
#include "wait/wait_queue.h"

namespace kernel {

LINK_OWNER_SIGNALS();

namespace {

signalfd_siginfo ToRecord(const SignalInfo& info) {
  signalfd_siginfo record{};
  record.ssi_signo = info.number;
  record.ssi_errno = info.error;
  record.ssi_code = info.code;
  if (info.code == SI_TIMER) {
    record.ssi_tid = info.sender;
    record.ssi_overrun = info.user;
  } else {
    record.ssi_pid = info.sender;
    record.ssi_uid = info.user;
  }
  if (info.number == SIGCHLD && info.code > 0) {
    record.ssi_status = static_cast<int32_t>(info.value);
    record.ssi_utime = info.rest[0];
    return record;
  }
  record.ssi_int = static_cast<int32_t>(info.value);
  record.ssi_ptr = info.value;
  return record;
}

class SignalFd final : public File, private Waiter {
 public:
  SignalFd(SignalSet set, int flags)
      : File(Kind::kSignalFd, O_RDWR | flags), Waiter(Arrived, kAllEvents), set_(set) {
    FollowCaller();
  }

  void Change(SignalSet set) {
    set_ = set;
    set_changes_.Notify();
    waiters().Notify(kReadable);
  }

  long Read(IoVector& vector) override {
    if (vector.remaining() < sizeof(signalfd_siginfo)) return -EINVAL;
    while (vector.remaining() >= sizeof(signalfd_siginfo)) {
      SignalInfo info;
      if (TakeSignal(CurrentThread(), set_, info)) {
        const signalfd_siginfo record = ToRecord(info);
        vector.CopyOut({reinterpret_cast<const uint8_t*>(&record), sizeof record});
      } else if (vector.done() > 0) {
        break;
      } else {
        RETURN_IF_ERROR(AwaitSignal());
      }
    }
    return static_cast<long>(vector.done());
  }

  // As on Linux, seeking succeeds and does nothing.
  int64_t Seek(int64_t, int) override { return 0; }

  Events Readiness(Events) override {
    FollowCaller();
    return (PendingSignals(CurrentThread()) & set_) != 0 ? POLLIN : 0;
  }

 private:
  // Only a signal for the calling process wakes a reader, however many processes share the file.
  long AwaitSignal() {
    if (nonblocking()) return -EAGAIN;
    TaskWaiter waiter;
    set_changes_.Add(waiter);
    return Signals().arrivals.Wait(kAllEvents, kNever, "a signal");
  }

  static bool Arrived(Waiter& waiter, Events events) {
    auto& self = static_cast<SignalFd&>(waiter);
    if (events == kQueueDestroyed) {
      self.followed_ = nullptr;
    } else {
      self.waiters().Notify(kReadable);
    }
    return false;
  }

  // Only a file that several processes poll hears of the signals of all. Otherwise one signal would
  // wake every process of a server.
  void FollowCaller() {
    WaitQueue* const own = &Signals().arrivals;
    if (followed_ == own || followed_ == &signal_arrivals) return;
    followed_ = followed_ == nullptr ? own : &signal_arrivals;
    followed_->Add(*this);
  }

  SignalSet set_;
  WaitQueue set_changes_;
  WaitQueue* followed_ = nullptr;
};

}  // namespace

[[gnu::constructor]] static void AcceptSignalsToRead() { AcceptBlockedOutsideSignals(); }

SYSTEM_CALL(signalfd4, (int descriptor, User<SignalSet> wanted, size_t size, int flags)) {
  SignalSet set = 0;
  RETURN_IF_ERROR(ReadSignalSet(wanted, size, set));
  if ((flags & ~(O_CLOEXEC | O_NONBLOCK)) != 0) return -EINVAL;
  if (descriptor == -1) {
    return Descriptors().Add(MakeRef<SignalFd>(set, flags & O_NONBLOCK), (flags & O_CLOEXEC) != 0);
  }
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  if (file->kind() != File::Kind::kSignalFd) return -EINVAL;
  static_cast<SignalFd&>(*file).Change(set);
  return descriptor;
}

}  // namespace kernel
