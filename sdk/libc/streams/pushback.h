// Where a stream keeps its unread bytes once ungetc has used up the room before them. musl needs
// these members only for the streams that it makes of strings in order to convert numbers.
#ifndef BACKTAB_LIBC_STREAMS_PUSHBACK_H_
#define BACKTAB_LIBC_STREAMS_PUSHBACK_H_

#include <stdio_impl.h>

#define pushback shend
#define pushback_size shlim

#endif  // BACKTAB_LIBC_STREAMS_PUSHBACK_H_
