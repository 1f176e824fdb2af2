// Runs a loop of calls at each depth, and prints the most calls of one loop that went to a new
// stack of the engine.
#include <algorithm>
#include <cstdint>
#include <cstdio>

#include "../../kernel/gate/stack_chain.h"

extern "C" thread_local kernel::gate::StackWindows backtab_stack_windows;

namespace {

constexpr int kIterations = 1000;
int most_switches = 0;

// Returns the first window of its stack. As in an interpreter, each level makes a shallow call
// before the deep one.
[[gnu::noinline]] uintptr_t Evaluate(int depth) {
  const uintptr_t stack = backtab_stack_windows.lows[0];
  if (depth < 0) return stack;
  int switches = 0;
  for (int i = 0; i < (depth == 0 ? kIterations : 2); ++i) switches += Evaluate(-1) != stack;
  most_switches = std::max(most_switches, switches);
  return depth == 0 ? stack : Evaluate(depth - 1) ^ backtab_stack_windows.current;
}

}  // namespace

int main() {
  for (int depth = 1; depth < 3000; ++depth) Evaluate(depth);
  std::printf("%d\n", most_switches);
}
