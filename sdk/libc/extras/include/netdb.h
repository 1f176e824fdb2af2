/* Adds to musl's <netdb.h> what glibc's has. It needs no feature-test macro. */
#include <bits/whole_header.h>
#include_next <netdb.h>
#pragma pop_macro("_BSD_SOURCE")

#if defined(_GNU_SOURCE) || defined(_BSD_SOURCE)
#ifndef NETDB_INTERNAL
#define NETDB_INTERNAL (-1)
#define NETDB_SUCCESS 0
#endif
#endif

#ifdef BACKTAB_GLIBC_BEHAVIOR
#undef NI_MAXHOST
#define NI_MAXHOST 1025
#endif

#if !defined(BACKTAB_NETDB_H) && (defined(_GNU_SOURCE) || defined(_BSD_SOURCE))
#define BACKTAB_NETDB_H
#ifdef __cplusplus
extern "C" {
#endif
#include <bits/glibc/protocols_r.h>
#ifdef __cplusplus
}
#endif
#endif
