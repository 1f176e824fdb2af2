// A longjmp passes a catchswitch by an edge for which LLVM generates no code, so a variable that
// has not changed since setjmp loses its value (sdk/driver/handler_phis.h). LLVM also leads the
// jump through the function's destructors (sdk/driver/setjmp_cleanups.h).
// Options: -O2
#include <setjmp.h>
#include <stdio.h>

namespace {

jmp_buf target;
int destroyed;
volatile int jumps_at = 3;

struct Guard {
  ~Guard() { ++destroyed; }
};

[[gnu::noinline]] int Step(int n) {
  if (n == jumps_at) longjmp(target, 1);
  if (n == jumps_at + 100) throw n;
  return n;
}

[[gnu::noinline]] int Run(int rounds) {
  int sum = 0;
  for (int round = 0; round < rounds; ++round) {
    const Guard outer;
    Step(-1);
    const int kept = Step(round + 10) * 7;
    if (setjmp(target) != 0) return kept;
    const Guard inner;
    Step(-2);
    try {
      Step(round);
    } catch (int) {
      sum = Step(-3);
    }
  }
  return sum;
}

}  // namespace

int main() {
  const volatile int rounds = 5;
  const int kept = Run(rounds);
  if (kept == 91 && destroyed == 7) return 0;
  printf("%d and %d instead of 91 and 7\n", kept, destroyed);
  return 1;
}
