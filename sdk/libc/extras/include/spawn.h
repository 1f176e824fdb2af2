/* Adds to musl's <spawn.h> what glibc's has. */
#include_next <spawn.h>

#ifndef BACKTAB_SPAWN_H
#define BACKTAB_SPAWN_H

#if defined(_GNU_SOURCE) || defined(_BSD_SOURCE)
#ifdef __cplusplus
extern "C" {
#endif
#include <bits/glibc/spawn_actions.h>
#ifdef __cplusplus
}
#endif
#endif

#endif
