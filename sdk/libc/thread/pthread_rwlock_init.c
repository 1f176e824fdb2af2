#define _GNU_SOURCE
#include "cooperation.h"

// musl uses only the first word of the attributes.
enum { kSharing, kKind };

int pthread_rwlock_init(pthread_rwlock_t *restrict lock,
                        const pthread_rwlockattr_t *restrict attributes) {
  *lock = (pthread_rwlock_t){0};
  if (!attributes) return 0;
  lock->_rw_shared = attributes->__attr[kSharing] ? FUTEX_PRIVATE : 0;
  // glibc, too, prefers readers with PTHREAD_RWLOCK_PREFER_WRITER_NP.
  lock->_rw_prefers_writers =
      attributes->__attr[kKind] == PTHREAD_RWLOCK_PREFER_WRITER_NONRECURSIVE_NP;
  return 0;
}

weak int pthread_rwlockattr_setkind_np(pthread_rwlockattr_t *attributes, int kind) {
  if (kind < 0 || kind > PTHREAD_RWLOCK_PREFER_WRITER_NONRECURSIVE_NP) return EINVAL;
  attributes->__attr[kKind] = kind;
  return 0;
}

weak int pthread_rwlockattr_getkind_np(const pthread_rwlockattr_t *attributes, int *kind) {
  *kind = (int)attributes->__attr[kKind];
  return 0;
}
