// Calls functions of several types through the function that the linker generates for libffi.

#include <stdint.h>
#include <stdio.h>

int __backtab_dynamic_call(void (*function)(void), const uint64_t* arguments, uint64_t* result);

union Slot {
  uint64_t bits;
  int i;
  long long l;
  float f;
  double d;
};

static void None(void) { puts("none"); }
static int Twice(int i) { return 2 * i; }
static float Half(float f) { return f / 2; }
static long long Shifted(int bits, long long l) { return l << bits; }
static double Sum(float f, long long l, int i, double d) { return f + (double)(l + i) + d; }

static union Slot Call(void* function, const union Slot* arguments) {
  union Slot result = {0};
  if (__backtab_dynamic_call(function, &arguments->bits, &result.bits) != 1) puts("refused");
  return result;
}

int main(void) {
  const union Slot mixed[] = {{.f = 0.5f}, {.l = 1LL << 40}, {.i = -3}, {.d = 0.25}};
  Call(None, mixed);
  printf("%d\n", Call(Twice, mixed + 2).i);
  printf("%g\n", Call(Half, mixed).f);
  printf("%lld\n", Call(Shifted, (union Slot[]){{.i = 33}, {.l = -1}}).l);
  printf("%.2f\n", Call(Sum, mixed).d);
  Call(NULL, mixed);
  Call((void*)1000000, mixed);
}
