#include "cooperation.h"

int pthread_spin_trylock(pthread_spinlock_t *lock) {
  UseTurn(lock, 1);
  return a_cas(lock, 0, EBUSY);
}
