// A variable that a try block has changed reaches a later destructor as `poison`, because LLVM
// removes the phi of a catchswitch that another pad still uses (sdk/driver/handler_phis.h).
// Options: -O2
// Options: -O2 -flto
#include <stdio.h>

namespace {

int reported;

struct Report {
  ~Report() { reported = step; }
  int& step;
};

[[gnu::noinline]] void Work(int n) {
  if (n >= 2) throw n;
}

[[gnu::noinline]] void Run(int n) {
  int step = n + 10;
  try {
    Work(n);
    step = 20;
    Work(n + 1);
  } catch (...) {
    const Report report{step};
    Work(n + 5);
    step = 40;
    Work(n + 7);
  }
}

}  // namespace

int main() {
  const volatile int one = 1;
  try {
    Run(one);
  } catch (int) {
    if (reported == 20) return 0;
  }
  printf("%d instead of 20\n", reported);
  return 1;
}
