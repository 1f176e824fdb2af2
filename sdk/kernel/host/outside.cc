#include "host/outside.h"

#include "host/clock.h"
#include "host/extensions.h"
#include "host/poll.h"
#include "host/wasi.h"

WASI_IMPORT("io/poll", "poll")
void wasi_poll(const int32_t* pollables, size_t count, kernel::host::WasiList<uint32_t>* result);
WASI_IMPORT("clocks/monotonic-clock", "subscribe-duration")
int32_t wasi_subscribe_duration(uint64_t duration);

namespace kernel::host {
namespace {

// While calls follow each other quickly, PollOutside asks the host after this many.
constexpr int kCallsPerPoll = 16;

constinit const OutsideListener* listener = nullptr;
constinit uint32_t claimed = 0;
constinit int calls_left = 0;
constinit Nanoseconds last_poll = 0;

class OutsideWatch : public Watch {
 public:
  constexpr OutsideWatch() : Watch(Fire) {}

  void Take() {
    // An earlier release of the shim has made a timer, for which `poll` would wait.
    if (pollable_ == kNoPollable || !IsReady(pollable_)) return;
    WasiList<uint32_t> events;
    wasi_poll(&pollable_, 1, &events);
    for (const uint32_t event : events.span()) listener->receive({event});
    FreeResult(events.items);
  }

 private:
  static void Fire(Watch& watch) {
    watch.Arm();
    TakeOutsideEvents();
  }
};

constinit OutsideWatch watch;

}  // namespace

void ClaimOutside(uint32_t claims, const OutsideListener& new_listener) {
  if (claims == claimed) return;
  claimed = claims;
  if (!HasPollSet()) return;
  const Pollable pollable = wasi_subscribe_duration(kOutsideDuration + (uint64_t{claims} << 16));
  // All of these pollables are ready for the same events.
  if (listener != nullptr) return DropPollable(pollable);
  listener = &new_listener;
  watch.Reset(pollable);
  watch.Arm();
  SetBackgroundWatch(watch, listener->expects_event);
}

void TakeOutsideEvents() { watch.Take(); }

void PollOutside() {
  if (--calls_left > 0) return;
  const Nanoseconds now = Now();
  calls_left = now - last_poll < kMillisecond ? kCallsPerPoll : 1;
  last_poll = now;
  TakeOutsideEvents();
}

}  // namespace kernel::host
