/* Adds to musl's <time.h> what glibc's has, and what needs no feature-test macro here. */
#include_next <time.h>

#ifndef BACKTAB_TIME_H
#define BACKTAB_TIME_H

/* For strict modes of C. C++ always has _GNU_SOURCE. */
#if !defined(_GNU_SOURCE) && !defined(_BSD_SOURCE) && !defined(__cplusplus)
#define CLOCK_REALTIME 0
#define CLOCK_MONOTONIC 1
#define CLOCK_MONOTONIC_RAW 4
#define CLOCK_REALTIME_COARSE 5
#define CLOCK_MONOTONIC_COARSE 6
#define CLOCK_BOOTTIME 7
#define TIMER_ABSTIME 1
#define __NEED_clockid_t
#include <bits/alltypes.h>
int clock_settime(clockid_t, const struct timespec *);
void tzset(void);
extern int daylight;
extern long timezone;
extern char *tzname[2];
#endif

#ifdef __cplusplus
extern "C" {
#endif

#if defined(_GNU_SOURCE) || defined(_BSD_SOURCE)
time_t timelocal(struct tm *);
#endif
int timespec_getres(struct timespec *, int);
#ifdef _GNU_SOURCE
#include <bits/glibc/getdate_r.h>
#include <bits/glibc/strptime_l.h>
#endif

#ifdef __cplusplus
}
#endif

/* Links threads only if the timer may be of the kind SIGEV_THREAD, which is 2. The kind is the
   third int of a struct sigevent. */
#if defined(__OPTIMIZE__) && defined(CLOCK_PROCESS_CPUTIME_ID)
#ifdef __cplusplus
extern "C" {
#endif

int __timer_create_any(clockid_t, struct sigevent *, timer_t *);
int __timer_create_signal(clockid_t, struct sigevent *, timer_t *);

extern __inline__ __attribute__((__gnu_inline__, __always_inline__, __nodebug__)) int timer_create(
    clockid_t __clock, struct sigevent *__restrict __event, timer_t *__restrict __timer) {
  const int __kind = __event ? ((const int *)__event)[2] : 0;
  return __builtin_constant_p(__kind) && __kind != 2
             ? __timer_create_signal(__clock, __event, __timer)
             : __timer_create_any(__clock, __event, __timer);
}

#ifdef __cplusplus
}
#endif
#endif

#endif
