// A seed gives the numbers that it gives with glibc.
#define _GNU_SOURCE
#include <fork_impl.h>
#include <lock.h>

#include "../random/random_r.h"

static volatile int lock[1];
volatile int *const __random_lockptr = lock;

static struct random_data *Lock(void) {
  static struct random_data generator;
  static int32_t state[32];
  LOCK(lock);
  if (!generator.state) __initstate_r(1, (char *)state, sizeof state, &generator);
  return &generator;
}

static long Next(void) {
  int32_t result = 0;
  __random_r(Lock(), &result);
  UNLOCK(lock);
  return result;
}

static void Seed(unsigned seed) {
  __srandom_r(seed, Lock());
  UNLOCK(lock);
}

weak_alias(Next, random);
weak_alias(Seed, srandom);
weak_alias(Seed, srand);

weak int rand(void) { return (int)Next(); }

weak char *initstate(unsigned seed, char *buffer, size_t size) {
  struct random_data *const generator = Lock();
  char *const before = (char *)(generator->state - 1);
  const int status = __initstate_r(seed, buffer, size, generator);
  UNLOCK(lock);
  return status == 0 ? before : NULL;
}

weak char *setstate(char *buffer) {
  struct random_data *const generator = Lock();
  char *const before = (char *)(generator->state - 1);
  const int status = __setstate_r(buffer, generator);
  UNLOCK(lock);
  return status == 0 ? before : NULL;
}
