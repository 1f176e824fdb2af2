/* Adds to musl's <assert.h> what glibc's has. It has no guard, because NDEBUG counts each time. */
#include_next <assert.h>
/* Programs declare the functions below themselves if NDEBUG is defined. */
#include <bits/linkage.h>

#ifndef __ASSERT_VOID_CAST
#ifdef __cplusplus
#define __ASSERT_VOID_CAST static_cast<void>
#else
#define __ASSERT_VOID_CAST (void)
#endif
#endif

#ifndef NDEBUG
#ifndef __ASSERT_FUNCTION
#define __ASSERT_FUNCTION __extension__ __PRETTY_FUNCTION__
#endif

#ifndef BACKTAB_ASSERT_FUNCTIONS
#define BACKTAB_ASSERT_FUNCTIONS
#ifdef __cplusplus
extern "C" {
#endif
void __assert(const char *, const char *, int) __attribute__((__noreturn__, __nothrow__));
void __assert_perror_fail(int, const char *, unsigned, const char *)
    __attribute__((__noreturn__, __nothrow__));
#ifdef __cplusplus
}
#endif
#endif
#endif

#ifdef _GNU_SOURCE
#undef assert_perror
#ifdef NDEBUG
#define assert_perror(error) (__ASSERT_VOID_CAST(0))
#else
#define assert_perror(error)                                                      \
  ((error) ? __assert_perror_fail((error), __FILE__, __LINE__, __ASSERT_FUNCTION) \
           : __ASSERT_VOID_CAST(0))
#endif
#endif
