/* Adds to musl's <wchar.h> what glibc's has. */
#include_next <wchar.h>

#ifndef BACKTAB_WCHAR_H
#define BACKTAB_WCHAR_H

#ifdef _GNU_SOURCE
#ifdef __cplusplus
extern "C" {
#endif
#include <bits/glibc/wcschrnul.h>
#include <bits/glibc/wmempcpy.h>
#ifdef __cplusplus
}
#endif
#endif

#endif
