// Wake-one for threads that wait for the same event, such as a connection to accept.
//
// A notification wakes only the thread that has waited longest. However that thread ends its wait,
// with the event, a signal or a timeout, it wakes the next one if the event still holds. So no
// wake-up is lost, and one notification is enough for several arrivals or for a hang-up.
//
// A thread may go back to sleep only if no other in its line could proceed either. A call that
// waits for more than the others, such as a peek with MSG_WAITALL, must use the wait queue.

#ifndef BACKTAB_KERNEL_WAIT_WAIT_LINE_H_
#define BACKTAB_KERNEL_WAIT_WAIT_LINE_H_

#include <utility>

#include "base/list.h"
#include "wait/wait_queue.h"

namespace kernel {

// It is one waiter of its queue, while any thread is in it.
class WaitLine : private Waiter {
 public:
  // Whether any of the events holds for `source`. If not, the queue must be notified when one does.
  using Check = bool (*)(void* source, Events events);

  WaitLine(WaitQueue& queue, Events events, Check holds, void* source)
      : Waiter(Relay, events), queue_(queue), holds_(holds), source_(source) {}

  // The waits of one call. Destroy it once the call has taken what it waited for.
  class Place : public ListNode<> {
   public:
    Place() = default;
    ~Place() { Leave(); }

    // Lets the next wait be in another line.
    void Leave() {
      if (line_ != nullptr) std::exchange(line_, nullptr)->PassOn();
      keeps_turn_ = false;
    }

    // After progress, the call's next wait is behind the other threads.
    void EndTurn() { keeps_turn_ = false; }

    // Results as for Block. The line must stay the same, and exist, until the place leaves it.
    long Wait(WaitLine& line, Nanoseconds deadline, const char* purpose);

   private:
    friend class WaitLine;

    WaitLine* line_ = nullptr;
    Task* task_ = nullptr;
    bool keeps_turn_ = false;
  };

 private:
  static bool Relay(Waiter& waiter, Events events);
  bool WakeFirst();
  void PassOn();

  WaitQueue& queue_;
  const Check holds_;
  void* const source_;
  List<Place> places_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_WAIT_WAIT_LINE_H_
