// What the kernel's unit tests have in common: making system calls, and threads that make them.

#ifndef BACKTAB_KERNEL_TESTING_CALLS_H_
#define BACKTAB_KERNEL_TESTING_CALLS_H_

#include <functional>
#include <type_traits>
#include <utility>

#include "gate/forward.h"
#include "host/threads.h"
#include "wait/threading.h"

namespace kernel {

template <typename Argument>
long ToWord(Argument argument) {
  if constexpr (std::is_pointer_v<Argument> || std::is_null_pointer_v<Argument>) {
    return reinterpret_cast<long>(argument);
  } else {
    return static_cast<long>(argument);
  }
}

// As in: DECLARE_CALL(close); ... Call(__kernel_close, descriptor)
template <typename... Arguments>
long Call(long (*call)(long, long, long, long, long, long), Arguments... arguments) {
  const long words[6] = {ToWord(arguments)...};
  return call(words[0], words[1], words[2], words[3], words[4], words[5]);
}

// A thread of the scheduler's alone, without signals or an id. The constructor lets it run until it
// blocks or ends, and the destructor waits for its end.
class TestThread : private host::ThreadStart {
 public:
  explicit TestThread(std::function<void()> body)
      : ThreadStart{nullptr, nullptr, Run}, body_(std::move(body)) {
    Lock();
    StartThreading();
    StartTask(task_, *this);
    Yield();
    Unlock();
  }
  TestThread(const TestThread&) = delete;
  TestThread& operator=(const TestThread&) = delete;

  ~TestThread() {
    Lock();
    joiner_ = current_task;
    while (!ended_) Block(kNever, "a test's thread", Interruptible::kNo);
    Unlock();
  }

  bool ended() const { return ended_; }
  bool blocked() const { return task_.blocked; }

 private:
  static void Run(ThreadStart* start) {
    auto& self = *static_cast<TestThread*>(start);
    current_task = &self.task_;
    self.body_();
    Lock();
    self.ended_ = true;
    if (self.joiner_ != nullptr) Wake(*self.joiner_);
    LeaveTask();
  }

  std::function<void()> body_;
  Task task_;
  Task* joiner_ = nullptr;
  bool ended_ = false;
};

// Lets the other threads run until they block or end.
inline void LetOthersRun() {
  Lock();
  Yield();
  Unlock();
}

}  // namespace kernel

#endif  // BACKTAB_KERNEL_TESTING_CALLS_H_
