// What the rest of the kernel needs of signals.

#ifndef BACKTAB_KERNEL_SIGNAL_SEND_H_
#define BACKTAB_KERNEL_SIGNAL_SEND_H_

#include <cstddef>
#include <cstdint>

#include "base/user_memory.h"
#include "signal/queue.h"

namespace kernel {

// Sends a signal that the present call causes, such as SIGPIPE, to the calling thread.
void RaiseSignal(int number);

// Sends a signal to a process, as `kill` does.
long SignalProcess(int id, const SignalInfo& info);

// Sends a signal to every process of a group. Returns 0, or -ESRCH if there is none.
long SignalGroup(int group, const SignalInfo& info);

// Replaces the calling thread's mask until the present call has returned and its handlers have run,
// as ppoll does. Does nothing for a null mask. Returns 0, -EFAULT or -EINVAL.
long SetMaskForCall(User<uint64_t> mask, size_t size);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SIGNAL_SEND_H_
