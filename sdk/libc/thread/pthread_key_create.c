// musl's thread-specific data. Its way of ending a thread visits all 128 keys, which takes a
// seventh of the life of a short thread, and libc++ gives every thread a value.
#include "pthread_impl.h"

#define __pthread_tsd_run_dtors __visit_all_keys
#include <src/thread/pthread_key_create.c>  // NOLINT(bugprone-suspicious-include)
#undef __pthread_tsd_run_dtors

enum { kGroup = 16 };

static int IsEmptyGroup(void *const *values) {
  uintptr_t any = 0;
#pragma clang loop unroll(full)
  for (int i = 0; i < kGroup; ++i) any |= (uintptr_t)values[i];
  return any == 0;
}

// It needs no lock, because threads do not switch between reading a value and its destructor.
void __pthread_tsd_run_dtors(void) {
  const pthread_t self = __pthread_self();
  for (int round = 0; round < PTHREAD_DESTRUCTOR_ITERATIONS && self->tsd_used; ++round) {
    self->tsd_used = 0;
    for (int first = 0; first < PTHREAD_KEYS_MAX; first += kGroup) {
      if (IsEmptyGroup(self->tsd + first)) continue;
      for (int key = first; key < first + kGroup; ++key) {
        void *const value = self->tsd[key];
        if (!value) continue;
        self->tsd[key] = NULL;
        if (keys[key]) keys[key](value);
      }
    }
  }
}
