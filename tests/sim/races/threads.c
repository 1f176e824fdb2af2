// Races between threads, each with its correct twin: threads CASE [buggy].
#include <assert.h>
#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

typedef void *Body(void *);

static bool is_buggy;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t other_mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static int plain;
static atomic_int shared;

// Runs each function in a thread, with its index as the argument.
#define RUN(...) Run((Body *[]){__VA_ARGS__, NULL})
static void Run(Body **bodies) {
  pthread_t threads[8];
  intptr_t count = 0;
  for (; bodies[count]; ++count) {
    // NOLINTNEXTLINE(performance-no-int-to-ptr)
    pthread_create(&threads[count], NULL, bodies[count], (void *)count);
  }
  while (count > 0) pthread_join(threads[--count], NULL);
}

// Hides a race among many accesses that do not matter.
static void WorkAlone(int rounds) {
  volatile unsigned *const cells = calloc(64, sizeof *cells);
  for (int i = 0; i < rounds; ++i) cells[i % 64] += cells[(i * 7) % 64] + i;
  free((void *)cells);
}

static void *CountOnce(void *index) {
  WorkAlone(3000 + 2000 * (int)(intptr_t)index);
  if (!is_buggy) pthread_mutex_lock(&mutex);
  plain++;  // the race
  if (!is_buggy) pthread_mutex_unlock(&mutex);
  WorkAlone(3000);
  return NULL;
}

static void Counter(void) {
  RUN(CountOnce, CountOnce);
  assert(plain == 2);
}

// Without a switch, the first worker takes all the jobs.
static void *TakeJobs(void *) {
  while (shared++ < 20) {
    WorkAlone(100);
    if (!is_buggy) pthread_mutex_lock(&mutex);
    plain++;
    if (!is_buggy) pthread_mutex_unlock(&mutex);
  }
  return NULL;
}

static void SharedWork(void) {
  RUN(TakeJobs, TakeJobs, TakeJobs);
  assert(plain == 20);
}

static void *Withdraw(void *) {
  for (int balance; (balance = shared) >= 30;) {
    if (is_buggy) {
      shared -= 30;
    } else {
      atomic_compare_exchange_weak(&shared, &balance, balance - 30);
    }
  }
  return NULL;
}

static void Overdraft(void) {
  shared = 1000;
  RUN(Withdraw, Withdraw);
  assert(shared == 10);
}

static void *AwaitFlag(void *) {
  pthread_mutex_lock(&mutex);
  while (!shared) pthread_cond_wait(&changed, &mutex);
  pthread_mutex_unlock(&mutex);
  return NULL;
}

static void *SetFlag(void *) {
  if (!is_buggy) pthread_mutex_lock(&mutex);
  shared = 1;
  if (!is_buggy) pthread_mutex_unlock(&mutex);
  pthread_cond_signal(&changed);
  return NULL;
}

static void LostWakeUp(void) { RUN(AwaitFlag, SetFlag); }

static void *Transfer(void *index) {
  for (int i = 0; i < 50; ++i) {
    const bool is_reversed = is_buggy && index && i == 37;
    pthread_mutex_lock(is_reversed ? &other_mutex : &mutex);
    pthread_mutex_lock(is_reversed ? &mutex : &other_mutex);
    plain++;
    pthread_mutex_unlock(&mutex);
    pthread_mutex_unlock(&other_mutex);
  }
  return NULL;
}

static void LockOrder(void) {
  RUN(Transfer, Transfer);
  assert(plain == 100);
}

// A lock-free stack of slots. Its head has a tag in the upper half, unless it is buggy.
static atomic_uint head = 1;
static atomic_uint next_slot[4] = {0, 2, 3, 0};
static atomic_int owners[4];

static unsigned Tagged(unsigned old, unsigned slot) {
  return is_buggy ? slot : (old & 0xffff0000) + 0x10000 + slot;
}

static unsigned Pop(void) {
  unsigned old = head;
  while (!atomic_compare_exchange_weak(&head, &old, Tagged(old, next_slot[old & 0xffff]))) continue;
  const int other_owners = owners[old & 0xffff]++;
  assert((old & 0xffff) != 0 && other_owners == 0);
  return old & 0xffff;
}

static void Push(unsigned slot) {
  owners[slot]--;
  unsigned old = head;
  do {
    next_slot[slot] = old & 0xffff;
  } while (!atomic_compare_exchange_weak(&head, &old, Tagged(old, slot)));
}

static void *UseOneSlot(void *) {
  for (int i = 0; i < 10; ++i) Push(Pop());
  return NULL;
}

static void *UseTwoSlots(void *) {
  for (int i = 0; i < 10; ++i) {
    const unsigned first = Pop();
    const unsigned second = Pop();
    Push(first);
    Push(second);
  }
  return NULL;
}

static void Aba(void) { RUN(UseOneSlot, UseTwoSlots); }

static void *Publish(void *) {
  WorkAlone(1000);
  if (is_buggy) shared = 1;
  plain = 42;
  shared = 1;
  return NULL;
}

static void *SpinAndRead(void *) {
  while (!shared) continue;
  assert(plain == 42);
  return NULL;
}

static void Publication(void) { RUN(SpinAndRead, Publish); }

static void *Release(void *) {
  const int left = --shared;
  if ((is_buggy ? shared : left) == 0) __atomic_fetch_add(&plain, 1, __ATOMIC_RELAXED);
  return NULL;
}

static void ReferenceCount(void) {
  shared = 3;
  RUN(Release, Release, Release);
  assert(plain == 1);
}

static void *Consume(void *) {
  pthread_mutex_lock(&mutex);
  while (plain == 0) {
    pthread_cond_wait(&changed, &mutex);
    if (is_buggy) break;
  }
  assert(plain > 0);
  plain--;
  pthread_mutex_unlock(&mutex);
  return NULL;
}

static void *Produce(void *) {
  for (int i = 0; i < 2; ++i) {
    pthread_mutex_lock(&mutex);
    plain++;
    pthread_cond_signal(&changed);
    pthread_mutex_unlock(&mutex);
  }
  return NULL;
}

static void StolenWakeUp(void) { RUN(Consume, Consume, Produce); }

// Peterson's lock. The bug takes three switches.
static atomic_int wants[2];

static void *EnterPeterson(void *index) {
  const int self = (int)(intptr_t)index;
  if (is_buggy) shared = 1 - self;
  wants[self] = 1;
  if (!is_buggy) shared = 1 - self;
  while (wants[1 - self] && shared != self) continue;
  assert(__atomic_fetch_add(&plain, 1, __ATOMIC_SEQ_CST) == 0);
  __atomic_fetch_sub(&plain, 1, __ATOMIC_SEQ_CST);
  wants[self] = 0;
  return NULL;
}

static void Peterson(void) { RUN(EnterPeterson, EnterPeterson); }

// The lock is released too early, but only in the 3,000th round.
static void *CountUnderLock(void *index) {
  for (int i = 0; i < 4000; ++i) {
    pthread_mutex_lock(&mutex);
    const int value = plain;
    if (is_buggy && i == 3000 && !index) {
      pthread_mutex_unlock(&mutex);
      pthread_mutex_lock(&mutex);
    }
    plain = value + 1;
    pthread_mutex_unlock(&mutex);
  }
  return NULL;
}

static void RarePath(void) {
  RUN(CountUnderLock, CountUnderLock);
  assert(plain == 8000);
}

static void *SetSoon(void *) {
  shared = 1;
  return NULL;
}

static void SleepInsteadOfJoin(useconds_t time) {
  pthread_t thread;
  pthread_create(&thread, NULL, SetSoon, NULL);
  usleep(time);
  if (!is_buggy) pthread_join(thread, NULL);
  assert(shared);
}

static void ShortSleep(void) { SleepInsteadOfJoin(50000); }

static void LongSleep(void) { SleepInsteadOfJoin(2000000); }

// With one waiter and one signal, only a spurious wake-up shows the bug.
static void *AwaitOnce(void *) {
  pthread_mutex_lock(&mutex);
  while (!shared) {
    pthread_cond_wait(&changed, &mutex);
    if (is_buggy) break;
  }
  assert(shared);
  pthread_mutex_unlock(&mutex);
  return NULL;
}

static void *SetUnderLock(void *) {
  pthread_mutex_lock(&mutex);
  shared = 1;
  pthread_cond_signal(&changed);
  pthread_mutex_unlock(&mutex);
  return NULL;
}

static void SpuriousWakeUp(void) { RUN(AwaitOnce, SetUnderLock); }

// The cases from here on have no bug.

static void *PlayPingPong(void *index) {
  for (int round = 0; round < 20; ++round) {
    while (*(volatile int *)&plain % 2 != (intptr_t)index) continue;
    __atomic_fetch_add(&plain, 1, __ATOMIC_SEQ_CST);
  }
  return NULL;
}

static void *CountUnderSpinLock(void *) {
  for (int i = 0; i < 100; ++i) {
    while (atomic_exchange(&shared, 1)) continue;
    plain++;
    shared = 0;
  }
  return NULL;
}

static void Spinning(void) {
  RUN(PlayPingPong, PlayPingPong);
  RUN(CountUnderSpinLock, CountUnderSpinLock, CountUnderSpinLock);
  assert(plain == 340);
}

static sem_t finished;

static void *WorkThenPost(void *) {
  for (int i = 0; i < 500; ++i) {
    pthread_mutex_lock(&mutex);
    plain++;
    pthread_mutex_unlock(&mutex);
    if (i % 50 == 0) usleep(100);
  }
  sem_post(&finished);
  return NULL;
}

static void *AwaitWithTimeout(void *) {
  struct timespec deadline;
  clock_gettime(CLOCK_REALTIME, &deadline);
  deadline.tv_sec += (deadline.tv_nsec + 500000000) / 1000000000;
  deadline.tv_nsec = (deadline.tv_nsec + 500000000) % 1000000000;
  for (int i = 0; i < 3; ++i) assert(sem_timedwait(&finished, &deadline) == 0);
  return NULL;
}

// Such a wait cannot end spuriously.
static void *AwaitPastDeadline(void *) {
  const struct timespec past = {0, 0};
  pthread_mutex_lock(&mutex);
  for (int i = 0; i < 5; ++i) assert(pthread_cond_timedwait(&changed, &mutex, &past) == ETIMEDOUT);
  pthread_mutex_unlock(&mutex);
  return NULL;
}

static void Timeout(void) {
  sem_init(&finished, 0, 0);
  RUN(AwaitWithTimeout, WorkThenPost, WorkThenPost, WorkThenPost);
  RUN(AwaitPastDeadline, AwaitPastDeadline);
}

static pthread_once_t once = PTHREAD_ONCE_INIT;
static pthread_barrier_t barrier;
static pthread_rwlock_t table_lock = PTHREAD_RWLOCK_INITIALIZER;
static pthread_spinlock_t spin_lock;
static int initialized, left_half, right_half, channel[2];
static _Atomic struct Wide {
  int32_t low, high;
} wide;
static _Atomic double sum;

static void Initialize(void) { initialized++; }

static void NoteSignal(int) { shared++; }

static void *Nothing(void *) { return NULL; }

static void *UseLibrary(void *index) {
  pthread_once(&once, Initialize);
  assert(initialized == 1);
  for (int i = 0; i < 8; ++i) {
    char *const block = memset(malloc(100 + i), (int)(intptr_t)index, 100 + i);
    pthread_rwlock_wrlock(&table_lock);
    left_half++, right_half++;
    pthread_rwlock_unlock(&table_lock);
    pthread_rwlock_rdlock(&table_lock);
    assert(left_half == right_half);
    pthread_rwlock_unlock(&table_lock);
    pthread_spin_lock(&spin_lock);
    plain++;
    pthread_spin_unlock(&spin_lock);
    sum += 0.5;
    struct Wide old = wide;
    while (!atomic_compare_exchange_weak(&wide, &old, ((struct Wide){old.low + 1, old.high - 1}))) {
      assert(old.low == -old.high);
    }
    errno = i;
    assert(block[99] == (intptr_t)index && errno == i);
    free(block);
    char record[4] = "abc";
    assert(write(channel[1], record, 4) == 4 && read(channel[0], record, 4) == 4);
    printf("%s %d\n", record, i);
    if (i % 4 == 0) pthread_barrier_wait(&barrier);
  }
  pthread_t detached;
  pthread_create(&detached, NULL, Nothing, NULL);
  pthread_detach(detached);
  raise(SIGUSR1);
  return NULL;
}

static void Library(void) {
  assert(pipe(channel) == 0);
  signal(SIGUSR1, NoteSignal);
  pthread_barrier_init(&barrier, NULL, 3);
  pthread_spin_init(&spin_lock, PTHREAD_PROCESS_PRIVATE);
  RUN(UseLibrary, UseLibrary, UseLibrary);
  const struct Wide last = wide;
  assert(plain == 24 && left_half == 24 && sum == 12 && last.low == 24 && shared == 3);
}

static void Detach(Body *body) {
  pthread_t thread;
  pthread_create(&thread, NULL, body, NULL);
  pthread_detach(thread);
}

static void *TakeLastSeat(void *) {
  if (!is_buggy) pthread_mutex_lock(&mutex);
  if (shared == 0) {
    const int taken = ++shared;
    assert(taken == 1);
  }
  if (!is_buggy) pthread_mutex_unlock(&mutex);
  return NULL;
}

// Without a stall, the process ends before either thread has begun.
static void Unjoined(void) {
  Detach(TakeLastSeat);
  Detach(TakeLastSeat);
}

static void UnjoinedAtQuickExit(void) {
  Unjoined();
  _exit(0);
}

static FILE *log_file;

static void *UseLog(void *) {
  for (;; usleep(5000)) {
    pthread_mutex_lock(&mutex);
    if (is_buggy) assert(log_file);
    if (log_file) fflush(log_file);
    pthread_mutex_unlock(&mutex);
  }
}

static void CloseLog(void) {
  pthread_mutex_lock(&mutex);
  log_file = NULL;
  pthread_mutex_unlock(&mutex);
}

// A thread that never ends wakes up after the exit handlers.
static void UseAfterExit(void) {
  log_file = stdout;
  atexit(CloseLog);
  Detach(UseLog);
  usleep(1000);
}

static volatile int table_size;

static void *PrepareTable(void *) {
  if (shared) return NULL;
  pthread_mutex_lock(&mutex);
  if (is_buggy) shared = 1;
  if (table_size == 0) table_size = 8;
  if (!is_buggy) shared = 1;
  pthread_mutex_unlock(&mutex);
  return NULL;
}

static void *UseTable(void *) {
  PrepareTable(NULL);
  assert(table_size == 8);
  return NULL;
}

// Without a stall, only the first thread touches the table.
static void EarlyFlag(void) { RUN(UseTable, PrepareTable); }

static volatile bool is_closed;
static volatile int connections = 1;

static void *CloseOnce(void *) {
  if (!is_buggy) pthread_mutex_lock(&mutex);
  if (!is_closed) {
    // A second thread that comes this far leaves, unless the first has finished.
    if (shared++ == 0) {
      assert(connections == 1);
      connections = 0;
      is_closed = true;
    }
    shared--;
  }
  if (!is_buggy) pthread_mutex_unlock(&mutex);
  return NULL;
}

// Without a stall, only the first thread passes the check.
static void StaleCheck(void) { RUN(CloseOnce, CloseOnce); }

static atomic_int entries;

static void *Announce(void *) {
  if (!is_buggy) entries++;
  shared = 1;
  if (is_buggy) entries++;
  return NULL;
}

static void *FollowAnnouncement(void *) {
  if (shared) assert(entries > 0);
  return NULL;
}

// The race shows only if none of the writers gets ahead.
static void Crowd(void) {
  enum { kWriters = 150 };
  pthread_t threads[kWriters + 1];
  for (int i = 0; i <= kWriters; ++i) {
    pthread_create(&threads[i], NULL, i < kWriters ? Announce : FollowAnnouncement, NULL);
  }
  for (int i = 0; i <= kWriters; ++i) pthread_join(threads[i], NULL);
}

static void *WatchClock(void *) {
  struct timespec start, now;
  clock_gettime(CLOCK_MONOTONIC, &start);
  do {
    clock_gettime(CLOCK_MONOTONIC, &now);
  } while ((now.tv_sec - start.tv_sec) * 1000 + (now.tv_nsec - start.tv_nsec) / 1000000 < 250);
  return NULL;
}

// First beside another thread, and then alone.
static void BusyWait(void) {
  RUN(WatchClock);
  WatchClock(NULL);
}

int main(int argc, char **argv) {
  static const struct {
    const char *name;
    void (*run)(void);
  } cases[] = {{"counter", Counter},
               {"shared-work", SharedWork},
               {"overdraft", Overdraft},
               {"lost-wake-up", LostWakeUp},
               {"lock-order", LockOrder},
               {"aba", Aba},
               {"publication", Publication},
               {"reference-count", ReferenceCount},
               {"stolen-wake-up", StolenWakeUp},
               {"peterson", Peterson},
               {"rare-path", RarePath},
               {"sleep", ShortSleep},
               {"long-sleep", LongSleep},
               {"spurious-wake-up", SpuriousWakeUp},
               {"unjoined", Unjoined},
               {"quick-exit", UnjoinedAtQuickExit},
               {"use-after-exit", UseAfterExit},
               {"early-flag", EarlyFlag},
               {"stale-check", StaleCheck},
               {"crowd", Crowd},
               {"spinning", Spinning},
               {"timeout", Timeout},
               {"busy-wait", BusyWait},
               {"library", Library}};
  is_buggy = argc > 2;
  for (size_t i = 0; i < sizeof cases / sizeof *cases; ++i) {
    if (strcmp(argv[1], cases[i].name) != 0) continue;
    cases[i].run();
    return 0;
  }
  return 2;
}
