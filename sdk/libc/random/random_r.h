// The same functions under names that a program's own do not replace.
#ifndef BACKTAB_LIBC_RANDOM_RANDOM_R_H_
#define BACKTAB_LIBC_RANDOM_RANDOM_R_H_

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <stdlib.h>

hidden __typeof(random_r) __random_r;
hidden __typeof(srandom_r) __srandom_r;
hidden __typeof(initstate_r) __initstate_r;
hidden __typeof(setstate_r) __setstate_r;

#endif  // BACKTAB_LIBC_RANDOM_RANDOM_R_H_
