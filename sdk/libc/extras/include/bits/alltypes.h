/* Nearly every header of wasi-libc supplied these types, and sources rely on that. POSIX reserves
   names that end in _t. The structures stay out of programs that ask for ISO C alone. */
#include <features.h>

#define __NEED_size_t
#define __NEED_suseconds_t
#define __NEED_time_t

#if defined(_POSIX_C_SOURCE) || defined(_XOPEN_SOURCE) || defined(_GNU_SOURCE) || \
    defined(_BSD_SOURCE)
#define __NEED_struct_timespec
#define __NEED_struct_timeval
#define __NEED_struct_iovec
#endif

#include_next <bits/alltypes.h>
