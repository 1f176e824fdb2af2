// Waiting and waking by address: all that threads wait for is built on it.
#include <errno.h>

#include "thread.h"

// Those that wait, in the order in which they came, by address.
enum { QUEUES = 64 };
static struct {
  pthread_t first, last;
} queues[QUEUES];

static unsigned queue_of(const volatile void *address) {
  const uintptr_t bits = (uintptr_t)address >> 2;
  return (bits ^ bits >> 6) % QUEUES;
}

unsigned backtab_turns;

static void leave(pthread_t thread) {
  const unsigned queue = queue_of(thread->address);
  if (thread->previous != NULL) {
    thread->previous->next = thread->next;
  } else {
    queues[queue].first = thread->next;
  }
  if (thread->next != NULL) {
    thread->next->previous = thread->previous;
  } else {
    queues[queue].last = thread->previous;
  }
  thread->address = NULL;
}

int backtab_wait(const volatile void *address, int64_t deadline, bool cancelable,
                 const char *purpose) {
  const pthread_t self = backtab_thread;
  cancelable = cancelable && backtab_is_cancelable();
  if (cancelable && self->cancel_requested) return ECANCELED;
  // Others may have changed what the caller waits for.
  if (deadline != NEVER && !backtab_timer_prepare(deadline)) return 0;
  const unsigned queue = queue_of(address);
  self->address = address;
  self->purpose = purpose;
  self->cancelable = cancelable;
  self->next = NULL;
  self->previous = queues[queue].last;
  if (self->previous != NULL) {
    self->previous->next = self;
  } else {
    queues[queue].first = self;
  }
  queues[queue].last = self;
  self->deadline = deadline;
  if (deadline != NEVER) backtab_timer_add(self);
  // Whoever resumes it has taken it off the lists.
  backtab_thread_suspend();
  ++backtab_turns;
  return self->outcome;
}

void backtab_end_wait(pthread_t thread, int outcome) {
  leave(thread);
  if (thread->deadline != NEVER) backtab_timer_remove(thread);
  thread->outcome = outcome;
  backtab_thread_resume_later(thread->number);
}

pthread_t backtab_wake(const volatile void *address) {
  pthread_t thread = queues[queue_of(address)].first;
  while (thread != NULL && thread->address != address) thread = thread->next;
  if (thread != NULL) backtab_end_wait(thread, 0);
  return thread;
}

void backtab_wake_all(const volatile void *address) {
  pthread_t thread = queues[queue_of(address)].first;
  while (thread != NULL) {
    const pthread_t next = thread->next;
    if (thread->address == address) backtab_end_wait(thread, 0);
    thread = next;
  }
}
