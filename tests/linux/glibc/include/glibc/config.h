/* What glibc's build gives each test, and the macros of its <sys/cdefs.h> that the tests use. */
#ifndef GLIBC_TESTS_CONFIG_H
#define GLIBC_TESTS_CONFIG_H

#define OBJPFX "./"
#define TZDEFRULES "posixrules"
#define TIMEOUTFACTOR 4
#define NAME_MAX 255
#define IS_IN(library) 0
#define libc_hidden_proto(name)
#define libc_hidden_def(name)
#define libc_hidden_builtin_def(name)
#define libc_hidden_weak(name)
#define weak_alias(name, alias)
#define _(text) text
#define N_(text) text
#define attribute_hidden
#define weak_function __attribute__((weak))
#define __set_errno(value) (errno = (value))

#ifdef __wasm__
#include <bits/linkage.h>
#define __REDIRECT(name, parameters, alias) name parameters
typedef long Lmid_t;
#define __attribute_alloc_align__(list)
#define __attribute_alloc_size__(list)
#define __attribute_malloc__
#define __attribute_maybe_unused__
#define __attribute_noinline__ __attribute__((noinline))
#define __attribute_used__ __attribute__((used))
#define __attr_access(list)
#define __attr_dealloc(function, index)
#define __attr_dealloc_free
#define __always_inline inline __attribute__((always_inline))
#define __glibc_likely(condition) (condition)
#define __glibc_unlikely(condition) (condition)
#define __glibc_clang_prereq(major, minor) 1
#define __nonnull(list)
#define __returns_nonnull
#define __wur
#define __attribute_warn_unused_result__
#define __glibc_has_attribute __has_attribute
#define __attribute_pure__
#define alloca __builtin_alloca
/* The tests of strtod repeat themselves for _Float32 and so on, which clang lacks. */
#define copysignf32 copysignf
#define copysignf32x copysign
#define copysignf64 copysign
#define strfromf32 strfromf
#define strfromf32x strfromd
#define strfromf64 strfromd
#define strtof32 strtof
#define strtof32x strtod
#define strtof64 strtod
#define wcstof32 wcstof
#define wcstof32x wcstod
#define wcstof64 wcstod
#define __TIMESIZE 64
#define __WORDSIZE 32
#endif

#endif
