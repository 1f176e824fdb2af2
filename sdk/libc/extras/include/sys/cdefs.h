/* The macros of glibc and the BSDs that other libraries use in their headers. */
#ifndef BACKTAB_SYS_CDEFS_H
#define BACKTAB_SYS_CDEFS_H

#include <bits/linkage.h>
#include <features.h>

#ifdef __cplusplus
#define __THROW noexcept
#else
#define __THROW
#endif

#ifndef __P
#define __P(parameters) parameters
#endif
#define __CONCAT(first, second) first##second
#define __STRING(text) #text

#endif
