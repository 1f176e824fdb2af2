// Waiting for the host: a set of pollables, each of which is reported once per arming.

#ifndef BACKTAB_KERNEL_HOST_POLL_H_
#define BACKTAB_KERNEL_HOST_POLL_H_

#include <cstdint>

#include "base/list.h"
#include "base/time.h"

namespace kernel::host {

// The host's handle for something that can become ready.
using Pollable = int32_t;
inline constexpr Pollable kNoPollable = -1;

bool IsReady(Pollable pollable);

// Blocks the calling thread, and with it the kernel, until the pollable is ready.
void BlockOn(Pollable pollable);

void DropPollable(Pollable pollable);

struct ArmedList;

class Watch : public ListNode<ArmedList> {
 public:
  using Callback = void (*)(Watch& watch);

  constexpr explicit Watch(Callback callback) : callback_(callback) {}

  // Asks for one call of the callback, from Collect, when the pollable is ready.
  void Arm();
  bool armed() const { return linked(); }

  // Disarms the watch, drops its pollable and takes this one.
  void Reset(Pollable pollable);

 protected:
  Pollable pollable_ = kNoPollable;

 private:
  friend class Watches;

  Callback callback_;
  // The host's number for the pollable in its poll set.
  uint32_t member_ = UINT32_MAX;
};

// Calls back the armed watches that are ready, without waiting. Returns whether there were any.
bool Collect();

// Makes Await end at this instant, or earlier.
void SetAlarm(Nanoseconds deadline);

// Makes this watch, which is always armed, count for CanBeWoken only while `matters` says so.
void SetBackgroundWatch(const Watch& watch, bool (*matters)());

// Whether anything could end Await: an armed watch or an alarm.
bool CanBeWoken();

// The same without the background watch, whose function may have to look at every thread.
bool HasForegroundWatch();

// Whether there are watches or an alarm that an Await in progress does not know. Collect tells it.
bool HasNewWatches();

// Whether other threads may arm, reset and collect watches during Await.
bool HasPollSet();

// Waits until Collect may find something, or for the alarm. There must be no new watches.
void Await();

}  // namespace kernel::host

#endif  // BACKTAB_KERNEL_HOST_POLL_H_
