// glibc's generator: each number is the sum of two earlier ones. The word before the state holds
// the generator's kind and place while it is not in use.
#define _GNU_SOURCE
#include "random_r.h"

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>

enum { kKinds = 5 };
static const struct {
  unsigned short least_bytes;
  unsigned char words;
  unsigned char distance;
} kShapes[kKinds] = {{8, 0, 0}, {32, 7, 3}, {64, 15, 1}, {128, 31, 3}, {256, 63, 1}};

static int Refuse(void) {
  errno = EINVAL;
  return -1;
}

int __random_r(struct random_data *generator, int32_t *result) {
  if (!generator || !result) return Refuse();
  if (generator->rand_type == 0) {
    *result = *generator->state = (int32_t)((*generator->state * 1103515245U + 12345) & INT32_MAX);
    return 0;
  }
  const uint32_t sum = (uint32_t)*generator->fptr + *generator->rptr;
  *generator->fptr = (int32_t)sum;
  if (++generator->fptr == generator->end_ptr) generator->fptr = generator->state;
  if (++generator->rptr == generator->end_ptr) generator->rptr = generator->state;
  *result = (int32_t)(sum >> 1);
  return 0;
}

int __srandom_r(unsigned seed, struct random_data *generator) {
  if (!generator || (unsigned)generator->rand_type >= kKinds) return Refuse();
  int32_t *const state = generator->state;
  state[0] = (int32_t)(seed == 0 ? 1 : seed);
  for (int i = 1; i < generator->rand_deg; ++i)
    state[i] = (int32_t)((16807LL * state[i - 1] % INT32_MAX + INT32_MAX) % INT32_MAX);
  generator->fptr = state + generator->rand_sep;
  generator->rptr = state;
  for (int i = 0; i < 10 * generator->rand_deg; ++i) __random_r(generator, &(int32_t){0});
  return 0;
}

static void Suspend(const struct random_data *generator) {
  if (!generator->state) return;
  generator->state[-1] = kKinds * (generator->rptr - generator->state) + generator->rand_type;
}

static void Resume(struct random_data *generator, char *buffer, int kind, int place) {
  int32_t *const state = (int32_t *)buffer + 1;
  const int words = kShapes[kind].words;
  const int distance = kShapes[kind].distance;
  const int front = kind == 0 ? 0 : (place + distance) % words;
  *generator = (struct random_data){state + front, state + place, state,        kind,
                                    words,         distance,      state + words};
}

int __initstate_r(unsigned seed, char *buffer, size_t size, struct random_data *generator) {
  if (!generator || size < kShapes[0].least_bytes) return Refuse();
  int kind = kKinds - 1;
  while (size < kShapes[kind].least_bytes) --kind;
  Suspend(generator);
  Resume(generator, buffer, kind, 0);
  __srandom_r(seed, generator);
  Suspend(generator);
  return 0;
}

int __setstate_r(char *buffer, struct random_data *generator) {
  if (!buffer || !generator) return Refuse();
  Suspend(generator);
  const int32_t saved = *(int32_t *)buffer;
  if (saved < 0 || saved / kKinds > kShapes[saved % kKinds].words) return Refuse();
  Resume(generator, buffer, saved % kKinds, saved / kKinds);
  return 0;
}

weak_alias(__random_r, random_r);
weak_alias(__srandom_r, srandom_r);
weak_alias(__initstate_r, initstate_r);
weak_alias(__setstate_r, setstate_r);
