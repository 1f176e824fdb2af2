#include "fd/owner.h"

#include <climits>
#include <csignal>

#include "net/socket.h"
#include "signal/send.h"
#include "system_call.h"

namespace kernel {
namespace {

long SignalOwner(int owner, const SignalInfo& info) {
  return owner < 0 && owner != INT_MIN ? SignalGroup(-owner, info) : SignalProcess(owner, info);
}

// Waits on a file as edge-triggered epoll does, and ends with it.
class Notifier final : public Waiter, public ListNode<Notifier>, public Allocated {
 public:
  explicit Notifier(File& watched) : Waiter(OnEvent, kAllEvents), file(watched) {
    file.waiters().Add(*this);
    Poll();
  }

  File& file;
  int descriptor = -1;
  int signal = 0;  // of F_SETSIG

 private:
  static bool OnEvent(Waiter& waiter, Events events) {
    auto& notifier = static_cast<Notifier&>(waiter);
    if (events == kQueueDestroyed) {
      delete &notifier;
    } else if (!notifier.polling_ && notifier.file.references() > 0) {
      notifier.Report(events & notifier.Poll());
    }
    return false;
  }

  Events Poll() {
    polling_ = true;
    const Events ready = file.Readiness(kReadable | kWritable | POLLPRI | kEdges);
    polling_ = false;
    return ready;
  }

  void Report(Events news) {
    if (file.kind() == File::Kind::kSocket) {
      if ((news & POLLPRI) != 0) SignalOwner(file.owner(), {.number = SIGURG, .code = SI_KERNEL});
      // Room is news only to a socket that has lacked it.
      if ((news & POLLOUT) != 0 && !static_cast<Socket&>(file).TakeLackOfRoom()) news &= ~kWritable;
    }
    if ((file.flags() & O_ASYNC) == 0) return;
    if ((news & POLLERR) != 0) {
      Send(POLL_ERR, POLLERR);
    } else if ((news & (POLLIN | POLLHUP)) != 0) {
      Send(POLL_IN, kReadable);
    } else if ((news & POLLOUT) != 0) {
      Send(POLL_OUT, kWritable | POLLWRBAND);
    }
  }

  void Send(int code, Events band) const {
    // si_band and si_fd lie where other signals have the sender and the user.
    const SignalInfo chosen{.number = signal,
                            .code = code,
                            .sender = static_cast<int32_t>(band),
                            .user = static_cast<uint32_t>(descriptor)};
    if (signal == 0 || SignalOwner(file.owner(), chosen) == -EAGAIN) {
      SignalOwner(file.owner(), {.number = SIGIO, .code = SI_KERNEL});
    }
  }

  // Polling may notify the file's waiters.
  bool polling_ = false;
};

constinit List<Notifier, Notifier> notifiers;

Notifier& NotifierOf(File& file) {
  for (Notifier& notifier : notifiers) {
    if (&notifier.file == &file) return notifier;
  }
  auto* const notifier = new Notifier(file);
  notifiers.PushBack(*notifier);
  return *notifier;
}

}  // namespace

const char kOwnerSignals = 0;

long ControlOwner(File& file, int descriptor, int command, int value) {
  if (command == F_SETOWN && value != 0 && SignalOwner(value, {}) == -ESRCH) return -ESRCH;
  if (command == F_SETSIG && value != 0 && !IsSignal(value)) return -EINVAL;
  Notifier& notifier = NotifierOf(file);
  if (command == F_GETSIG) return notifier.signal;
  if (command == F_SETSIG) notifier.signal = value;
  notifier.descriptor = descriptor;
  return 0;
}

}  // namespace kernel
