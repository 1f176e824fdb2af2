// A function with so many indirect calls that they are shared. One of them is cast.
#include <stdio.h>

#define TIMES_4(x) x x x x

static int Next(int n) { return n + 1; }
static int Seven(void) { return 7; }

static int (*volatile next)(int) = Next;
static int (*volatile cast)(int) = (int (*)(int))Seven;

int main(void) {
  int n = 0;
  TIMES_4(TIMES_4(TIMES_4(TIMES_4(n = next(n);))))
  printf("%d %d\n", n, cast(0));
}
