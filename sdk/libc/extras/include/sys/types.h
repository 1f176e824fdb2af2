/* Adds to musl's <sys/types.h> the internal names of glibc that programs use. */
#pragma push_macro("ulong")
#undef ulong
#define ulong __musl_ulong
#include_next <sys/types.h>
#pragma pop_macro("ulong")

#ifndef BACKTAB_SYS_TYPES_H
#define BACKTAB_SYS_TYPES_H

#if defined(_GNU_SOURCE) || defined(_BSD_SOURCE)
/* A program's own ulong of 64 bits conflicts with this one, and the error then quotes its line. */
#ifndef BACKTAB_NO_ULONG
typedef u_long ulong; /* This has 32 bits; -DBACKTAB_NO_ULONG omits it. */
#endif

typedef int8_t __int8_t;
typedef int16_t __int16_t;
typedef int32_t __int32_t;
typedef int64_t __int64_t;
typedef u_int8_t __uint8_t;
typedef u_int16_t __uint16_t;
typedef u_int32_t __uint32_t;
typedef u_int64_t __uint64_t;
typedef dev_t __dev_t;
typedef gid_t __gid_t;
typedef ino_t __ino_t;
typedef mode_t __mode_t;
typedef off_t __off_t;
typedef pid_t __pid_t;
typedef ssize_t __ssize_t;
typedef suseconds_t __suseconds_t;
typedef time_t __time_t;
typedef uid_t __uid_t;
typedef off_t __off64_t;
#include <bits/glibc/loff_t.h>
#endif

#endif
