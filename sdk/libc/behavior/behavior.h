// Whether the program was linked with -fglibc-behavior.
#ifndef BACKTAB_LIBC_BEHAVIOR_BEHAVIOR_H_
#define BACKTAB_LIBC_BEHAVIOR_BEHAVIOR_H_

#include <stdbool.h>

extern const bool __glibc_behavior;

#endif  // BACKTAB_LIBC_BEHAVIOR_BEHAVIOR_H_
