// The calls that wait for signals.

#include <cstddef>

#include "base/time.h"
#include "fd/owner.h"
#include "host/clock.h"
#include "signal/outside.h"
#include "signal/pending.h"
#include "signal/send.h"
#include "system_call.h"
#include "wait/scheduler.h"

namespace kernel {

LINK_OWNER_SIGNALS();
[[gnu::constructor]] static void AcceptSignalsToAwait() { AcceptBlockedOutsideSignals(); }

SYSTEM_CALL(rt_sigsuspend, (User<SignalSet> mask, size_t size)) {
  if (!mask) return -EFAULT;
  RETURN_IF_ERROR(SetMaskForCall(mask, size));
  while (Block(kNever, "a signal") != kRestart) {
  }
  return -EINTR;
}

SYSTEM_CALL(rt_sigtimedwait_time64, (User<SignalSet> wanted, User<PaddedSignalInfo> address,
                                     User<Timespec> timeout, size_t size)) {
  SignalSet set = 0;
  RETURN_IF_ERROR(ReadSignalSet(wanted, size, set));
  Nanoseconds deadline = kNever;
  if (timeout) {
    const Nanoseconds duration = ReadTime(timeout);
    RETURN_IF_ERROR(duration);
    deadline = AddTimes(host::Now(), duration);
  }

  Thread& thread = CurrentThread();
  PaddedSignalInfo signal;
  long result = 0;
  thread.signals.awaited = set;
  bool has_waited = false;
  while (!TakeSignal(thread, set, signal.info) && result == 0) {
    result = Block(deadline, "a signal");
    has_waited = true;
  }
  thread.signals.awaited = 0;
  if (signal.info.number == 0) return result == kRestart ? -EINTR : -EAGAIN;

  // More signals than the one that it took may have been offered to this thread.
  if (has_waited) RetargetSignals(set);
  if ((thread.signals.queue.pending() & ~thread.signals.mask & Signals().handled) != 0) {
    thread.task.interrupted = true;
  }
  if (address) RETURN_IF_ERROR(address.Write(signal));
  return signal.info.number;
}

}  // namespace kernel
