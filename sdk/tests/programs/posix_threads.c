// POSIX threads, semaphores and C11 threads, in an order that does not depend on how threads take
// turns.
#include <errno.h>
#include <limits.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <threads.h>
#include <time.h>
#include <unistd.h>

static const char *name_of(int error) {
  switch (error) {
    case 0:
      return "ok";
    case EAGAIN:
      return "EAGAIN";
    case EBUSY:
      return "EBUSY";
    case EDEADLK:
      return "EDEADLK";
    case EINVAL:
      return "EINVAL";
    case EPERM:
      return "EPERM";
    case ETIMEDOUT:
      return "ETIMEDOUT";
    case EOWNERDEAD:
      return "EOWNERDEAD";
    case ENOTRECOVERABLE:
      return "ENOTRECOVERABLE";
    case ERANGE:
      return "ERANGE";
    case ESRCH:
      return "ESRCH";
    default:
      return strerror(error);
  }
}

#define SHOW(call) printf("%s: %s\n", #call, name_of(call))

static void run(void *(*function)(void *), void *argument) {
  pthread_t thread;
  if (pthread_create(&thread, NULL, function, argument) != 0) abort();
  pthread_join(thread, NULL);
}

static struct timespec after(clockid_t clock, long milliseconds) {
  struct timespec time;
  clock_gettime(clock, &time);
  time.tv_nsec += milliseconds * 1000000;
  time.tv_sec += time.tv_nsec / 1000000000;
  time.tv_nsec %= 1000000000;
  return time;
}

static void *try_mutex(void *mutex) {
  SHOW(pthread_mutex_trylock(mutex));
  const struct timespec soon = after(CLOCK_REALTIME, 2);
  SHOW(pthread_mutex_timedlock(mutex, &soon));
  return NULL;
}

static void *unlock_mutex(void *mutex) {
  SHOW(pthread_mutex_unlock(mutex));
  return NULL;
}

static void *die_with_mutex(void *mutex) {
  pthread_mutex_lock(mutex);
  return NULL;
}

static void mutexes(void) {
  pthread_mutexattr_t attributes;
  pthread_mutexattr_init(&attributes);
  pthread_mutex_t mutex;
  pthread_mutexattr_settype(&attributes, PTHREAD_MUTEX_ERRORCHECK);
  pthread_mutex_init(&mutex, &attributes);
  SHOW(pthread_mutex_unlock(&mutex));
  SHOW(pthread_mutex_lock(&mutex));
  SHOW(pthread_mutex_lock(&mutex));
  SHOW(pthread_mutex_trylock(&mutex));
  run(try_mutex, &mutex);
  run(unlock_mutex, &mutex);
  SHOW(pthread_mutex_unlock(&mutex));
  SHOW(pthread_mutex_destroy(&mutex));

  pthread_mutexattr_settype(&attributes, PTHREAD_MUTEX_RECURSIVE);
  pthread_mutex_init(&mutex, &attributes);
  SHOW(pthread_mutex_lock(&mutex));
  SHOW(pthread_mutex_lock(&mutex));
  SHOW(pthread_mutex_trylock(&mutex));
  pthread_mutex_unlock(&mutex);
  pthread_mutex_unlock(&mutex);
  run(try_mutex, &mutex);
  pthread_mutex_unlock(&mutex);
  SHOW(pthread_mutex_unlock(&mutex));
  pthread_mutex_destroy(&mutex);

  pthread_mutexattr_settype(&attributes, PTHREAD_MUTEX_NORMAL);
  pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
  pthread_mutex_init(&mutex, &attributes);
  run(die_with_mutex, &mutex);
  SHOW(pthread_mutex_lock(&mutex));
  SHOW(pthread_mutex_consistent(&mutex));
  SHOW(pthread_mutex_unlock(&mutex));
  run(die_with_mutex, &mutex);
  SHOW(pthread_mutex_lock(&mutex));
  SHOW(pthread_mutex_unlock(&mutex));
  SHOW(pthread_mutex_lock(&mutex));
  pthread_mutex_destroy(&mutex);
  pthread_mutexattr_destroy(&attributes);
}

static pthread_rwlock_t rwlock = PTHREAD_RWLOCK_INITIALIZER;

static void *try_rwlock(void *unused) {
  SHOW(pthread_rwlock_tryrdlock(&rwlock));
  SHOW(pthread_rwlock_trywrlock(&rwlock));
  const struct timespec soon = after(CLOCK_REALTIME, 2);
  SHOW(pthread_rwlock_timedwrlock(&rwlock, &soon));
  return unused;
}

static int shared_number;

static void *add_many(void *unused) {
  for (int i = 0; i < 1000; ++i) {
    pthread_rwlock_wrlock(&rwlock);
    const int before = shared_number;
    if (i % 100 == 0) sched_yield();
    shared_number = before + 1;
    pthread_rwlock_unlock(&rwlock);
  }
  return unused;
}

static void rwlocks(void) {
  pthread_rwlock_rdlock(&rwlock);
  run(try_rwlock, NULL);
  pthread_rwlock_unlock(&rwlock);
  pthread_rwlock_unlock(&rwlock);
  SHOW(pthread_rwlock_wrlock(&rwlock));
  SHOW(pthread_rwlock_wrlock(&rwlock));
  run(try_rwlock, NULL);
  pthread_rwlock_unlock(&rwlock);
  pthread_t threads[5];
  for (int i = 0; i < 5; ++i) pthread_create(&threads[i], NULL, add_many, NULL);
  for (int i = 0; i < 5; ++i) pthread_join(threads[i], NULL);
  printf("%d additions\n", shared_number);
}

static pthread_barrier_t barrier;
static int serial;
static pthread_spinlock_t spin;

static void *meet(void *unused) {
  for (int round = 0; round < 100; ++round) {
    const int result = pthread_barrier_wait(&barrier);
    if (result != PTHREAD_BARRIER_SERIAL_THREAD) continue;
    pthread_spin_lock(&spin);
    ++serial;
    pthread_spin_unlock(&spin);
  }
  return unused;
}

static void barriers(void) {
  pthread_spin_init(&spin, PTHREAD_PROCESS_PRIVATE);
  SHOW(pthread_barrier_init(&barrier, NULL, 0));
  SHOW(pthread_barrier_init(&barrier, NULL, 4));
  pthread_t threads[4];
  for (int i = 0; i < 4; ++i) pthread_create(&threads[i], NULL, meet, NULL);
  for (int i = 0; i < 4; ++i) pthread_join(threads[i], NULL);
  SHOW(pthread_barrier_destroy(&barrier));
  printf("%d rounds\n", serial);
  SHOW(pthread_spin_lock(&spin));
  SHOW(pthread_spin_trylock(&spin));
}

static pthread_key_t keys[2];

static void destroy(void *value) {
  printf("destroyed %s\n", (char *)value);
  if (strcmp(value, "again") == 0) pthread_setspecific(keys[1], "at last");
}

static void *use_keys(void *unused) {
  printf("%d\n", pthread_getspecific(keys[0]) == NULL);
  pthread_setspecific(keys[0], "again");
  pthread_setspecific(keys[1], "first");
  errno = EDOM;
  sched_yield();
  printf("%d\n", errno == EDOM);
  return unused;
}

static void specific(void) {
  for (int i = 0; i < 2; ++i) pthread_key_create(&keys[i], destroy);
  pthread_setspecific(keys[0], "of main");
  errno = 0;
  run(use_keys, NULL);
  printf("%s %d\n", (char *)pthread_getspecific(keys[0]), errno);
  pthread_key_delete(keys[0]);
  pthread_key_delete(keys[1]);
}

static void note(void *text) { printf("cleaned up: %s\n", (char *)text); }

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t never = PTHREAD_COND_INITIALIZER;
static sem_t waiting;

// Programs do this, although it is not the type that is asked for.
static void (*const unlock)(void *) = (void (*)(void *))(void (*)(void))pthread_mutex_unlock;

static void *wait_for_ever(void *unused) {
  pthread_mutex_lock(&mutex);
  pthread_cleanup_push(note, "outer");
  pthread_cleanup_push(unlock, &mutex);
  sem_post(&waiting);
  for (;;) pthread_cond_wait(&never, &mutex);
  pthread_cleanup_pop(1);
  pthread_cleanup_pop(1);
  return unused;
}

static void *read_for_ever(void *descriptor) {
  char byte;
  pthread_cleanup_push(note, "reader");
  sem_post(&waiting);
  if (read((int)(intptr_t)descriptor, &byte, 1) < 0) perror("read");
  pthread_cleanup_pop(0);
  return NULL;
}

static void *sleep_for_ever(void *unused) {
  pthread_cleanup_push(note, "sleeper");
  sem_post(&waiting);
  sleep(5);
  pthread_cleanup_pop(0);
  return unused;
}

static volatile bool requested;

static void *refuse(void *unused) {
  pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, NULL);
  sem_post(&waiting);
  while (!requested) usleep(500);
  pthread_testcancel();
  puts("refused");
  pthread_setcancelstate(PTHREAD_CANCEL_ENABLE, NULL);
  pthread_testcancel();
  puts("not reached");
  return unused;
}

static void *leave(void *unused) {
  pthread_cleanup_push(note, "leaving");
  pthread_exit("left");
  pthread_cleanup_pop(0);
  return unused;
}

static void cancel(void *(*function)(void *), void *argument) {
  pthread_t thread;
  void *result = NULL;
  requested = false;
  pthread_create(&thread, NULL, function, argument);
  sem_wait(&waiting);
  usleep(2000);
  // What the thread prints then may come first.
  const int error = pthread_cancel(thread);
  requested = true;
  SHOW(pthread_join(thread, &result));
  printf("pthread_cancel: %s\n", name_of(error));
  printf("cancelled %d\n", result == PTHREAD_CANCELED);
}

static void endings(void) {
  sem_init(&waiting, 0, 0);
  cancel(wait_for_ever, NULL);
  SHOW(pthread_mutex_trylock(&mutex));
  cancel(refuse, NULL);
  cancel(sleep_for_ever, NULL);
  int ends[2];
  if (pipe(ends) != 0) perror("pipe");
  cancel(read_for_ever, (void *)(intptr_t)ends[0]);
  printf("%d %d\n", close(ends[0]), close(ends[1]));
  pthread_t thread;
  void *result;
  pthread_create(&thread, NULL, leave, NULL);
  pthread_join(thread, &result);
  puts(result);
  SHOW(pthread_join(pthread_self(), NULL));
}

static void waits(void) {
  pthread_condattr_t attributes;
  pthread_condattr_init(&attributes);
  pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
  pthread_cond_t monotonic;
  pthread_cond_init(&monotonic, &attributes);
  struct timespec soon = after(CLOCK_MONOTONIC, 3);
  SHOW(pthread_cond_timedwait(&monotonic, &mutex, &soon));
  soon = after(CLOCK_REALTIME, 3);
  SHOW(pthread_cond_timedwait(&never, &mutex, &soon));
  soon.tv_nsec = -1;
  SHOW(pthread_cond_timedwait(&never, &mutex, &soon));
  sem_t semaphore;
  sem_init(&semaphore, 0, 1);
  soon = after(CLOCK_REALTIME, 3);
  SHOW(sem_timedwait(&semaphore, &soon) == 0 ? 0 : errno);
  SHOW(sem_timedwait(&semaphore, &soon) == 0 ? 0 : errno);
  SHOW(sem_trywait(&semaphore) == 0 ? 0 : errno);
  SHOW(sem_post(&semaphore));
  int value;
  sem_getvalue(&semaphore, &value);
  printf("value %d\n", value);
}

static void *say_name(void *unused) {
  char name[16];
  pthread_setname_np(pthread_self(), "worker");
  pthread_getname_np(pthread_self(), name, sizeof name);
  puts(name);
  SHOW(pthread_setname_np(pthread_self(), "a name that is too long"));
  pthread_attr_t attributes;
  size_t size;
  int state;
  pthread_getattr_np(pthread_self(), &attributes);
  pthread_attr_getstacksize(&attributes, &size);
  pthread_attr_getdetachstate(&attributes, &state);
  printf("%d %d\n", size >= 100000 && size < 110000, state == PTHREAD_CREATE_JOINABLE);
  pthread_attr_destroy(&attributes);
  return unused;
}

static void *post(void *semaphore) {
  sem_post(semaphore);
  return NULL;
}

static void main_stack(void) {
  pthread_attr_t attributes;
  void *low;
  size_t size;
  pthread_getattr_np(pthread_self(), &attributes);
  pthread_attr_getstack(&attributes, &low, &size);
  printf("%d %d\n", low != NULL, (size_t)((char *)&size - (char *)low) < size);
  pthread_attr_destroy(&attributes);
}

static void attributes(void) {
  main_stack();
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  SHOW(pthread_attr_setstacksize(&attributes, 1));
  SHOW(pthread_attr_setstacksize(&attributes, 102400));
  SHOW(pthread_attr_setdetachstate(&attributes, 7));
  pthread_t thread;
  pthread_create(&thread, &attributes, say_name, NULL);
  pthread_join(thread, NULL);
  SHOW(pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED));
  for (int i = 0; i < 3; ++i) {
    pthread_create(&thread, &attributes, post, &waiting);
    sem_wait(&waiting);
  }
  pthread_attr_destroy(&attributes);
}

static once_flag once = ONCE_FLAG_INIT;
static mtx_t mtx;
static cnd_t cnd;
static bool ready;
static thread_local int own = 3;

static void say_once(void) { puts("once"); }

static int work(void *argument) {
  call_once(&once, say_once);
  own += 4;
  mtx_lock(&mtx);
  ready = true;
  cnd_signal(&cnd);
  mtx_unlock(&mtx);
  return own + *(int *)argument;
}

static void c11(void) {
  mtx_init(&mtx, mtx_timed | mtx_recursive);
  cnd_init(&cnd);
  thrd_t thread;
  int argument = 35;
  int result = 0;
  mtx_lock(&mtx);
  const int created = thrd_create(&thread, work, &argument);
  while (!ready) cnd_wait(&cnd, &mtx);
  mtx_unlock(&mtx);
  thrd_join(thread, &result);
  printf("%d\n", created == thrd_success);
  call_once(&once, say_once);
  printf("%d %d %d\n", result, own, thrd_equal(thrd_current(), thrd_current()) != 0);
  const struct timespec soon = after(CLOCK_REALTIME, 1);
  mtx_lock(&mtx);
  printf("%d\n", cnd_timedwait(&cnd, &mtx, &soon) == thrd_timedout);
  mtx_unlock(&mtx);
  cnd_destroy(&cnd);
  mtx_destroy(&mtx);
}

static void *outlive(void *main_thread) {
  SHOW(pthread_join(*(pthread_t *)main_thread, NULL));
  puts("main is over");
  return NULL;
}

int main(void) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  mutexes();
  rwlocks();
  barriers();
  specific();
  endings();
  waits();
  attributes();
  c11();
  static pthread_t self;
  self = pthread_self();
  pthread_t thread;
  pthread_create(&thread, NULL, outlive, &self);
  pthread_exit(NULL);
}
