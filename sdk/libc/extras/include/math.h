/* Adds to musl's <math.h> what glibc's has. */
#include_next <math.h>

#ifndef BACKTAB_MATH_H
#define BACKTAB_MATH_H

/* musl does not set errno, and WebAssembly has no exception flags. */
#undef math_errhandling
#define math_errhandling 0

#ifdef __BACKTAB_USE_C23
#ifdef __cplusplus
extern "C" {
#endif
#include <bits/glibc/issignaling.h>
#include <bits/glibc/nextup.h>
#include <bits/glibc/payloads.h>
#include <bits/glibc/roundeven.h>
#include <bits/glibc/totalorder.h>
#ifdef __cplusplus
}
#endif
#endif

#if defined(_GNU_SOURCE) || defined(_BSD_SOURCE)
#ifdef __cplusplus
extern "C" {
#endif
#include <bits/glibc/isnanf.h>
#ifdef __cplusplus
}
#endif
#endif

/* In C, glibc's gives -1 for the negative infinity. */
#if defined(BACKTAB_GLIBC_BEHAVIOR) && !defined(__cplusplus)
#undef isinf
#define isinf(x) __builtin_isinf_sign(x)
#endif

#endif
