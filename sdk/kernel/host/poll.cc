// WASI's `poll` takes time in proportion to its list, so backtab offers a poll set (extensions.h).
// In other hosts, every call polls all armed pollables.

#include "host/poll.h"

#include "base/containers.h"
#include "host/extensions.h"
#include "host/wasi.h"

WASI_IMPORT("io/poll", "[method]pollable.ready") int32_t wasi_pollable_ready(int32_t self);
WASI_IMPORT("io/poll", "[method]pollable.block") void wasi_pollable_block(int32_t self);
WASI_IMPORT("io/poll", "[resource-drop]pollable") void wasi_pollable_drop(int32_t self);
WASI_IMPORT("io/poll", "poll")
void wasi_poll(const int32_t* pollables, size_t count, kernel::host::WasiList<uint32_t>* result);
WASI_IMPORT("clocks/monotonic-clock", "subscribe-instant")
int32_t wasi_subscribe_instant(uint64_t instant);
WASI_IMPORT("clocks/monotonic-clock", "subscribe-duration")
int32_t wasi_subscribe_duration(uint64_t duration);

namespace kernel::host {

class Watches {
 public:
  bool has_armed() const { return !known_.empty() || has_new(); }
  bool has_new() const { return !new_.empty(); }

  bool HasArmedBesides(const Watch* watch) {
    const auto has_other = [watch](List<Watch, ArmedList>& list) {
      return !list.empty() && (list.front() != watch || list.back() != watch);
    };
    return has_other(known_) || has_other(new_);
  }

  bool HasSet() {
    if (first_ == kNoPollable) Open();
    return has_set_;
  }

  void Arm(Watch& watch) { new_.PushBack(watch); }

  void Forget(Watch& watch) {
    watch.Unlink();
    if (watch.member_ != kNoMember) members_[watch.member_] = nullptr;
    watch.member_ = kNoMember;
  }

  bool Collect() {
    if (!has_armed()) return false;
    // A callback may reset or destroy any watch, which takes it out of this list.
    List<Watch, ArmedList> ready;
    if (HasSet()) {
      CollectFromSet(ready);
    } else {
      CollectByPolling(ready);
    }
    const bool found = !ready.empty();
    while (Watch* const watch = ready.PopFront()) watch->callback_(*watch);
    return found;
  }

  void Await() {
    if (HasSet()) return wasi_pollable_block(first_);
    const Pollable never = wasi_subscribe_duration(kLongSleep);
    FreeResult(Poll(never, Known()).items);
    wasi_pollable_drop(never);
  }

 private:
  static constexpr uint32_t kNoMember = UINT32_MAX;
  // Hosts on JavaScript cannot sleep for longer than 24 days.
  static constexpr uint64_t kLongSleep = 86'400 * kSecond;

  void Open() {
    first_ = wasi_subscribe_duration(kPollSetDuration);
    if (wasi_pollable_ready(first_) != 0) {
      // No timer gives an empty result, even one that has overflowed.
      List<Watch, ArmedList> none;
      const WasiList<uint32_t> result = Poll(first_, none);
      has_set_ = result.size == 0;
      FreeResult(result.items);
    }
    if (has_set_) return;
    wasi_pollable_drop(first_);
    first_ = wasi_subscribe_duration(0);
  }

  WasiList<uint32_t> Poll(Pollable first, List<Watch, ArmedList>& watches) {
    pollables_.clear();
    pollables_.push_back(first);
    for (const Watch& watch : watches) pollables_.push_back(watch.pollable_);
    WasiList<uint32_t> result;
    wasi_poll(pollables_.data(), pollables_.size(), &result);
    return result;
  }

  List<Watch, ArmedList>& Known() {
    while (Watch* const watch = new_.front()) known_.PushBack(*watch);
    return known_;
  }

  void CollectFromSet(List<Watch, ArmedList>& ready) {
    const WasiList<uint32_t> result = Poll(first_, new_);
    for (const uint32_t member : result.span()) {
      Watch* const armed = new_.front();
      if (armed == nullptr) {
        ready.PushBack(*members_[member]);
        continue;
      }
      while (members_.size() <= member) members_.push_back(nullptr);
      members_[member] = armed;
      armed->member_ = member;
      known_.PushBack(*armed);
    }
    FreeResult(result.items);
  }

  void CollectByPolling(List<Watch, ArmedList>& ready) {
    const WasiList<uint32_t> result = Poll(first_, Known());
    members_.clear();
    for (Watch& watch : known_) members_.push_back(&watch);
    for (const uint32_t index : result.span()) {
      if (index > 0) ready.PushBack(*members_[index - 1]);
    }
    FreeResult(result.items);
  }

  // Armed watches, by whether the host has heard of them.
  List<Watch, ArmedList> new_;
  List<Watch, ArmedList> known_;
  // By their numbers in the set, or in the last `poll`.
  Vector<Watch*> members_;
  // The poll set; without one, a pollable that is always ready, so that `poll` does not wait.
  Pollable first_ = kNoPollable;
  bool has_set_ = false;
  Vector<Pollable> pollables_;
};

namespace {

constinit Watches watches;
constinit Watch alarm([](Watch&) {});
constinit Nanoseconds alarm_deadline = kNever;
constinit const Watch* background = nullptr;
constinit bool (*background_matters)() = nullptr;

}  // namespace

bool IsReady(Pollable pollable) { return wasi_pollable_ready(pollable) != 0; }

void BlockOn(Pollable pollable) { wasi_pollable_block(pollable); }

void DropPollable(Pollable pollable) { wasi_pollable_drop(pollable); }

void Watch::Arm() {
  if (!armed() && pollable_ != kNoPollable) watches.Arm(*this);
}

void Watch::Reset(Pollable pollable) {
  watches.Forget(*this);
  if (pollable_ != kNoPollable) DropPollable(pollable_);
  pollable_ = pollable;
}

bool HasPollSet() { return watches.HasSet(); }

bool Collect() { return watches.Collect(); }

void SetAlarm(Nanoseconds deadline) {
  // An alarm that is too early costs one wake-up; most timeouts are cancelled long before that.
  if (deadline == kNever || (alarm.armed() && alarm_deadline <= deadline)) return;
  alarm_deadline = deadline;
  alarm.Reset(wasi_subscribe_instant(deadline > 0 ? deadline : 0));
  alarm.Arm();
}

void SetBackgroundWatch(const Watch& watch, bool (*matters)()) {
  background = &watch;
  background_matters = matters;
}

bool HasForegroundWatch() { return watches.HasArmedBesides(background); }

bool CanBeWoken() {
  return HasForegroundWatch() || (background != nullptr && background_matters());
}

bool HasNewWatches() { return watches.has_new(); }

void Await() { watches.Await(); }

}  // namespace kernel::host
