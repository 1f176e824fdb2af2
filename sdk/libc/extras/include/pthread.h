/* Adds to musl's <pthread.h> what glibc's has. */
#include_next <pthread.h>

#ifndef BACKTAB_PTHREAD_H
#define BACKTAB_PTHREAD_H

#ifdef _GNU_SOURCE
/* As in glibc, the types are not macros, which programs would take for a sign of another system. */
enum {
#ifndef PTHREAD_MUTEX_TIMED_NP
  PTHREAD_MUTEX_TIMED_NP = PTHREAD_MUTEX_NORMAL,
#endif
/* Spinning cannot help on one processor. */
#ifndef PTHREAD_MUTEX_ADAPTIVE_NP
  PTHREAD_MUTEX_ADAPTIVE_NP = PTHREAD_MUTEX_NORMAL,
#endif
#ifndef PTHREAD_MUTEX_RECURSIVE_NP
  PTHREAD_MUTEX_RECURSIVE_NP = PTHREAD_MUTEX_RECURSIVE,
#endif
#ifndef PTHREAD_MUTEX_ERRORCHECK_NP
  PTHREAD_MUTEX_ERRORCHECK_NP = PTHREAD_MUTEX_ERRORCHECK,
#endif
  __PTHREAD_MUTEX_END_NP
};
#define PTHREAD_ADAPTIVE_MUTEX_INITIALIZER_NP PTHREAD_MUTEX_INITIALIZER
/* The first member of musl's mutex is its type. */
#define PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP \
  {                                            \
    {                                          \
      {                                        \
        PTHREAD_MUTEX_RECURSIVE                \
      }                                        \
    }                                          \
  }
#define PTHREAD_ERRORCHECK_MUTEX_INITIALIZER_NP \
  {                                             \
    {                                           \
      {                                         \
        PTHREAD_MUTEX_ERRORCHECK                \
      }                                         \
    }                                           \
  }
#endif

#ifdef __cplusplus
extern "C" {
#endif

int pthread_mutex_clocklock(pthread_mutex_t *__restrict, clockid_t,
                            const struct timespec *__restrict);
int pthread_cond_clockwait(pthread_cond_t *__restrict, pthread_mutex_t *__restrict, clockid_t,
                           const struct timespec *__restrict);
int pthread_rwlock_clockrdlock(pthread_rwlock_t *__restrict, clockid_t,
                               const struct timespec *__restrict);
int pthread_rwlock_clockwrlock(pthread_rwlock_t *__restrict, clockid_t,
                               const struct timespec *__restrict);
int pthread_clockjoin_np(pthread_t, void **, clockid_t, const struct timespec *);
int pthread_yield(void);
#if defined(_GNU_SOURCE) || defined(_BSD_SOURCE) || defined(_XOPEN_SOURCE)
#include <bits/glibc/rwlock_kinds.h>
#include <bits/glibc/rwlockattr_getkind_np.h>
#include <bits/glibc/rwlockattr_setkind_np.h>
#endif
#ifdef _GNU_SOURCE
int pthread_attr_getaffinity_np(const pthread_attr_t *, size_t, cpu_set_t *);
int pthread_attr_setaffinity_np(pthread_attr_t *, size_t, const cpu_set_t *);
#endif

#ifdef __cplusplus
}
#endif

#endif
