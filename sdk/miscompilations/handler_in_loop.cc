// A coroutine that resumes in a try block enters its loop through the handler, and LLVM branches
// to that as to any block, which is invalid WebAssembly (sdk/driver/handler_loops.h).
// Options: -std=c++20 -O0
// Options: -std=c++20 -O2
#include <stdio.h>

#include <coroutine>

namespace {

struct Task {
  struct promise_type {
    Task get_return_object() { return {std::coroutine_handle<promise_type>::from_promise(*this)}; }
    std::suspend_always initial_suspend() noexcept { return {}; }
    std::suspend_always final_suspend() noexcept { return {}; }
    void return_void() {}
    void unhandled_exception() {}
  };
  std::coroutine_handle<promise_type> handle;
};

int failures;

[[gnu::noinline]] void FailTwice() {
  static volatile int calls;
  calls = calls + 1;
  if (calls % 3 != 0) throw 1;
}

Task Retry() {
  for (int successes = 0; successes < 2;) {
    try {
      FailTwice();
      ++successes;
      co_await std::suspend_always();
      FailTwice();
    } catch (int) {
      ++failures;
    }
  }
}

}  // namespace

int main() {
  const Task task = Retry();
  while (!task.handle.done()) task.handle.resume();
  task.handle.destroy();
  if (failures == 5) return 0;
  printf("%d instead of 5\n", failures);
  return 1;
}
