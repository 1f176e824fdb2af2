// The back end's lowering of setjmp adds phis to a catchswitch, which then get lost like those of
// handler_variable.cc. A handler then skips the destructor of an array's first element.
// Options: -O2
// Options: -O2 -flto
#include <setjmp.h>
#include <stdio.h>

namespace {

int locks;

[[gnu::noinline]] void ThrowIf(bool fails) {
  if (fails) throw 1;
}

struct Lock {
  explicit Lock(bool fails) {
    ThrowIf(fails);
    ++locks;
  }
  ~Lock() { --locks; }
};

[[gnu::noinline]] void Retry(int attempts, bool fails) {
  for (; attempts > 0; --attempts) {
    try {
      jmp_buf first;
      jmp_buf second;
      if (setjmp(first) == 0) ThrowIf(attempts > 5);
      if (setjmp(second) == 0) ThrowIf(fails);
    } catch (int) {
      const Lock pair[2] = {Lock(!fails), Lock(fails)};
    }
  }
}

}  // namespace

int main() {
  const volatile int attempts = 2;
  try {
    Retry(attempts, attempts > 0);
  } catch (int) {
    if (locks == 0) return 0;
  }
  printf("%d locks instead of 0\n", locks);
  return 1;
}
