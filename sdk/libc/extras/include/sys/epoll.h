/* Adds to musl's <sys/epoll.h> what glibc's has. */
#include_next <sys/epoll.h>

#ifndef BACKTAB_SYS_EPOLL_H
#define BACKTAB_SYS_EPOLL_H

#define __NEED_struct_timespec
#include <bits/alltypes.h>
#include <poll.h>

#ifdef __cplusplus
extern "C" {
#endif

int epoll_pwait2(int, struct epoll_event *, int, const struct timespec *, const sigset_t *);

#ifdef __cplusplus
}
#endif

#endif
