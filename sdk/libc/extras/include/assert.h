/* Adds to musl's <assert.h> what glibc's has. It has no guard, because NDEBUG counts each time.

   A program that was ported to musl may have these names itself. Its own macro replaces ours, and
   clang does not warn of that after push_macro. Its own function is an error, after which the
   driver compiles again with BACKTAB_OWN_ASSERT_NAMES (sdk/driver/own_names.h). */
#include_next <assert.h>

#ifndef BACKTAB_OWN_ASSERT_NAMES
/* Programs declare the functions below themselves if NDEBUG is defined. */
#include <bits/linkage.h>

#ifndef __ASSERT_VOID_CAST
#ifdef __cplusplus
#define __ASSERT_VOID_CAST static_cast<void>
#else
#define __ASSERT_VOID_CAST (void)
#endif
#pragma push_macro("__ASSERT_VOID_CAST")
#pragma pop_macro("__ASSERT_VOID_CAST")
#endif

#ifndef NDEBUG
#ifndef __ASSERT_FUNCTION
#define __ASSERT_FUNCTION __extension__ __PRETTY_FUNCTION__
#pragma push_macro("__ASSERT_FUNCTION")
#pragma pop_macro("__ASSERT_FUNCTION")
#endif

#ifndef BACKTAB_ASSERT_FUNCTIONS
#define BACKTAB_ASSERT_FUNCTIONS
#ifdef __cplusplus
extern "C" {
#endif
/* Unlike glibc's, it may return, because a program's own definition may. */
void(__assert)(const char *, const char *, int) __attribute__((__nothrow__));
void(__assert_perror_fail)(int, const char *, unsigned, const char *)
    __attribute__((__noreturn__, __nothrow__));
#ifdef __cplusplus
}
#endif
#endif
#endif

#ifdef _GNU_SOURCE
#ifndef assert_perror
/* The macro must not hide a function that the program has declared before this header. Its sizeof
   compiles only if this overload, which is never defined, is the only one in sight. */
#ifdef __cplusplus
extern "C++" char assert_perror();
#else
char assert_perror(void) __attribute__((__overloadable__));
#endif
#define assert_perror(error) \
  (__ASSERT_VOID_CAST(sizeof((*&assert_perror)())), __assert_no_error((error)))
#pragma push_macro("assert_perror")
#pragma pop_macro("assert_perror")
#endif

#undef __assert_no_error
#ifdef NDEBUG
#define __assert_no_error(error) (__ASSERT_VOID_CAST(0))
#else
#define __assert_no_error(error)                                                  \
  ((error) ? __assert_perror_fail((error), __FILE__, __LINE__, __ASSERT_FUNCTION) \
           : __ASSERT_VOID_CAST(0))
#endif
#endif
#endif
