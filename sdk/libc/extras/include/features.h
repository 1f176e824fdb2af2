/* As with glibc, _GNU_SOURCE includes the names that end in 64. */
#include_next <features.h>

#ifndef BACKTAB_FEATURES_H
#define BACKTAB_FEATURES_H

#if defined(_GNU_SOURCE) && !defined(_LARGEFILE64_SOURCE)
#define _LARGEFILE64_SOURCE 1
#endif

#if defined(_GNU_SOURCE) || defined(_ISOC2X_SOURCE) || defined(_ISOC23_SOURCE) || \
    defined(__STDC_WANT_IEC_60559_BFP_EXT__) ||                                   \
    (defined(__STDC_VERSION__) && __STDC_VERSION__ > 201710L)
#define __BACKTAB_USE_C23 1
#endif

#if defined(__GNUC__) && !defined(__GNUC_PREREQ)
#define __GNUC_PREREQ(major, minor) (__GNUC__ * 1000 + __GNUC_MINOR__ >= (major) * 1000 + (minor))
#endif

#endif
