#define _GNU_SOURCE
#include <src/prng/rand48.h>
#include <stdlib.h>
#include <string.h>

static const unsigned long long kMultiplier = 0x5deece66d;
enum { kIncrement = 0xb };

static void Configure(struct drand48_data *generator, unsigned long long multiplier,
                      int increment) {
  generator->__a = multiplier;
  generator->__c = increment;
  generator->__init = 1;
}

// Returns 48 bits.
static uint64_t Step(unsigned short state[3], struct drand48_data *generator) {
  if (!generator->__init) Configure(generator, kMultiplier, kIncrement);
  const unsigned long long a = generator->__a;
  return __rand48_step(state, (unsigned short[]){a, a >> 16, a >> 32, generator->__c});
}

weak int erand48_r(unsigned short state[3], struct drand48_data *generator, double *result) {
  *result = (double)Step(state, generator) * 0x1p-48;
  return 0;
}

weak int nrand48_r(unsigned short state[3], struct drand48_data *generator, long *result) {
  *result = (long)(Step(state, generator) >> 17);
  return 0;
}

weak int jrand48_r(unsigned short state[3], struct drand48_data *generator, long *result) {
  *result = (int32_t)(Step(state, generator) >> 16);
  return 0;
}

weak int drand48_r(struct drand48_data *generator, double *result) {
  return erand48_r(generator->__x, generator, result);
}

weak int lrand48_r(struct drand48_data *generator, long *result) {
  return nrand48_r(generator->__x, generator, result);
}

weak int mrand48_r(struct drand48_data *generator, long *result) {
  return jrand48_r(generator->__x, generator, result);
}

weak int seed48_r(unsigned short seed[3], struct drand48_data *generator) {
  memcpy(generator->__old_x, generator->__x, sizeof generator->__x);
  memmove(generator->__x, seed, sizeof generator->__x);
  Configure(generator, kMultiplier, kIncrement);
  return 0;
}

weak int srand48_r(long seed, struct drand48_data *generator) {
  memcpy(generator->__x, (unsigned short[]){0x330e, seed, seed >> 16}, sizeof generator->__x);
  Configure(generator, kMultiplier, kIncrement);
  return 0;
}

weak int lcong48_r(unsigned short values[7], struct drand48_data *generator) {
  memcpy(generator->__x, values, sizeof generator->__x);
  Configure(generator, (uint64_t)values[5] << 32 | (uint64_t)values[4] << 16 | values[3],
            values[6]);
  return 0;
}
