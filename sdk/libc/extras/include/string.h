/* Adds to musl's <string.h> what glibc's has. */
#include_next <string.h>

#ifndef BACKTAB_STRING_H
#define BACKTAB_STRING_H

#ifdef __cplusplus
extern "C" {
#endif

#ifdef _GNU_SOURCE
void *rawmemchr(const void *, int);
const char *sigabbrev_np(int);
const char *sigdescr_np(int);
const char *strerrordesc_np(int);
const char *strerrorname_np(int);
int __memcmpeq(const void *, const void *, size_t);
#include <bits/glibc/memfrob.h>
#include <bits/glibc/strfry.h>

/* This one leaves its argument alone. <libgen.h> has POSIX's. */
#ifndef basename
#pragma push_macro("__asm__")
#undef __asm__
char *basename(const char *) __asm__("__gnu_basename");
#pragma pop_macro("__asm__")
#endif

/* glibc's returns the message, where POSIX's returns a status. */
#ifdef BACKTAB_GNU_STRERROR_R
static __inline char *__gnu_strerror_r(int __number, char *__buffer, size_t __size) {
  strerror_r(__number, __buffer, __size);
  return strerror(__number);
}
#define strerror_r __gnu_strerror_r
#endif

#ifndef strndupa
#define strndupa(text, limit)                                  \
  (__extension__({                                             \
    const char *__text = (text);                               \
    const size_t __size = strnlen(__text, limit);              \
    char *const __copy = (char *)__builtin_alloca(__size + 1); \
    __copy[__size] = '\0';                                     \
    (char *)memcpy(__copy, __text, __size);                    \
  }))
#endif
#endif

#ifdef __cplusplus
}
#endif

/* For strict modes of C. C++ always has _GNU_SOURCE. */
#if !defined(_GNU_SOURCE) && !defined(_BSD_SOURCE) && !defined(__cplusplus)
char *strdup(const char *);
#endif

#endif
