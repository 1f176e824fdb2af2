// POSIX has this and srand48 undo lcong48, which musl forgets.
#include <src/prng/rand48.h>
#include <stdlib.h>
#include <string.h>

unsigned short *seed48(unsigned short seed[3]) {
  static unsigned short before[3];
  const unsigned short state[7] = {seed[0], seed[1], seed[2], 0xe66d, 0xdeec, 0x5, 0xb};
  memcpy(before, __seed48, sizeof before);
  memcpy(__seed48, state, sizeof state);
  return before;
}
