#include <semaphore.h>

#include "cooperation.h"

static int Try(sem_t *semaphore);
#define sem_trywait Try
#include <src/thread/sem_trywait.c>  // NOLINT(bugprone-suspicious-include)
#undef sem_trywait

int sem_trywait(sem_t *semaphore) {
  UseTurn(semaphore, 1);
  return Try(semaphore);
}
