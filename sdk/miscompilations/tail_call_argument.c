// A structure that a tail call passes by value lies in the frame that this call has freed
// (sdk/driver/tail_call_arguments.h).
// https://github.com/llvm/llvm-project/issues/66216
// Options: -O0 -mtail-call
// Options: -O2 -mtail-call
// Options: -O2 -mtail-call -flto
#include <stdio.h>

struct Stock {
  int items[30];
  int count;
};

__attribute__((noinline)) static int CountOf(struct Stock stock) {
  volatile int scratch[80];
  for (int i = 0; i < 80; i++) scratch[i] = 0;
  return stock.count + scratch[0];
}

static int (*volatile count_of)(struct Stock) = CountOf;

__attribute__((noinline)) static int Forward(const struct Stock* stock) { return count_of(*stock); }

int Swap(struct Stock first, int turns, struct Stock second);

int SwapAgain(struct Stock first, int turns, struct Stock second) {
  __attribute__((musttail)) return Swap(first, turns, second);
}

// So many turns would overflow the stack as ordinary calls.
__attribute__((noinline)) int Swap(struct Stock first, int turns, struct Stock second) {
  static int (*volatile next)(struct Stock, int, struct Stock) = SwapAgain;
  volatile int scratch[80];
  for (int i = 0; i < 80; i++) scratch[i] = 0;
  if (turns == 0) return first.count - second.count + scratch[0];
  first.count += 2;
  __attribute__((musttail)) return next(second, turns - 1, first);
}

int main(void) {
  const struct Stock stock = {.count = 41};
  const int forwarded = Forward(&stock);
  const int swapped = Swap(stock, 100001, (struct Stock){.count = 7});
  if (forwarded == 41 && swapped == -36) return 0;
  printf("%d and %d instead of 41 and -36\n", forwarded, swapped);
  return 1;
}
