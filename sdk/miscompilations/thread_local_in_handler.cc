// clang does not tell the call of a thread_local variable's wrapper that it is in a handler, and
// LLVM turns such a call into a trap (sdk/driver/thread_local_calls.h).
// Options: -O0
// Options: -O2
#include <stdio.h>

namespace {

struct Counter {
  [[gnu::noinline]] Counter() { count = first; }
  static inline volatile int first = 7;
  int count;
};

thread_local Counter counter;

}  // namespace

int main() {
  try {
    throw 1;
  } catch (int step) {
    counter.count += step;
  }
  if (counter.count == 8) return 0;
  printf("%d instead of 8\n", counter.count);
  return 1;
}
