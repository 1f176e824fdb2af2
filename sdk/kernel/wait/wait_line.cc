#include "wait/wait_line.h"

namespace kernel {

long WaitLine::Place::Wait(WaitLine& line, Nanoseconds deadline, const char* purpose) {
  task_ = current_task;
  for (;;) {
    // A thread that was woken in vain keeps its turn.
    keeps_turn_ ? line.places_.PushFront(*this) : line.places_.PushBack(*this);
    keeps_turn_ = true;
    line_ = &line;
    if (!line.linked()) line.queue_.Add(line);
    const long result = Block(deadline, purpose);
    task_->has_turn = false;
    Unlink();
    if (line.places_.empty()) line.Unlink();
    if (result != 0 || !task_->stopped) return result;
    // The process was stopped after the wake-up, and the event must not wait for it to continue.
    line.PassOn();
  }
}

bool WaitLine::Relay(Waiter& waiter, Events) { return static_cast<WaitLine&>(waiter).WakeFirst(); }

bool WaitLine::WakeFirst() {
  while (const Place* const place = places_.PopFront()) {
    // The threads that are skipped look for the event when they run or continue.
    Task& task = *place->task_;
    if (!task.blocked || task.stopped) continue;
    task.has_turn = true;
    Wake(task);
    return true;
  }
  return false;
}

void WaitLine::PassOn() {
  if (!places_.empty() && holds_(source_, interest)) WakeFirst();
}

}  // namespace kernel
