// Loops that wait for shared memory to change, without a system call. Each runs in a child, in a
// thread, and in a program that was started by exec, while the parent sleeps and then ends it.
//
//   spinning WAITER    WAITER is this file, compiled with -DWAITER
#include <fcntl.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { kSlots = 8, kManySlots = 1 << 14, kRounds = 2000 };

struct node {
  volatile int next;
  volatile int value;
};

struct room {
  volatile int entered, flag, other, size, step, turn;
  volatile unsigned sequence, spins;
  volatile int slots[kSlots];
  atomic_int atoms[kSlots], lock;
  struct node ring[kSlots];
  char text[8];
  volatile int many[kManySlots];
};

#define LOOP(name) __attribute__((noinline)) static void name(struct room *r)

LOOP(two_words) {
  while (!r->flag || !r->other) continue;
}

LOOP(modulo) {
  for (int i = 0, size = r->size; !r->slots[i];) i = (i + 1) % size;
}

LOOP(mask) {
  for (unsigned i = 0; !atomic_load(&r->atoms[i & (kSlots - 1)]);) ++i;
}

LOOP(pointer) {
  volatile int *const end = r->slots + r->size;
  for (volatile int *slot = r->slots; !*slot;) {
    if (++slot == end) slot = r->slots;
  }
}

LOOP(stride_of_zero) {
  const int step = r->step;
  for (volatile int *slot = &r->flag; !*slot;) slot += step;
}

LOOP(list) {
  for (int at = 0; !r->ring[at].value;) at = r->ring[at].next;
}

LOOP(indirect) {
  while (!r->slots[r->size - 3]) continue;
}

LOOP(nested) {
  for (const int size = r->size;;) {
    for (int i = 0; i < size; ++i) {
      if (r->slots[i]) return;
    }
  }
}

LOOP(long_scan) {
  for (int sum = 0; sum == 0;) {
    for (int i = 0; i < kManySlots; ++i) sum += r->many[i];
  }
}

LOOP(seqlock) {
  for (;;) {
    const unsigned before = r->sequence;
    if (before % 2 == 0 && r->flag + r->other == 2 && r->sequence == before) return;
  }
}

LOOP(bounded) {
  for (unsigned i = 0; i < UINT32_MAX; ++i) {
    if (r->slots[i % kSlots]) return;
  }
  puts("gave up");
}

LOOP(storing) {
  for (unsigned i = 0; !r->slots[i % kSlots]; ++i) r->spins = i;
}

LOOP(lock) {
  while (atomic_exchange(&r->lock, 1)) {
    while (atomic_load_explicit(&r->lock, memory_order_relaxed)) continue;
  }
}

LOOP(library) {
  while (strspn(r->text, "-") != 0) atomic_signal_fence(memory_order_seq_cst);
}

#define CASE(n)                                      \
  case n:                                            \
    r->spins ^= (n) * 77;                            \
    if ((n) == 9) state = r->flag ? 99 : 0;          \
    r->ring[(n) % kSlots].next = ((n) + 1) % kSlots; \
    break;
#define CASES(n) \
  CASE(n##0) CASE(n##1) CASE(n##2) CASE(n##3) CASE(n##4) CASE(n##5) CASE(n##6) CASE(n##7)

LOOP(interpreter) {
  for (int state = 0; state < 99;) {
    switch (state++ + r->step) {
      CASES() CASE(9) CASES(1) CASES(2) CASES(3) CASES(4) CASES(5) default : break;
    }
  }
}

// With whole time slices, this would take a quarter of a minute.
LOOP(ping_pong) {
  for (int round = 0; round < kRounds; ++round) {
    while (r->turn != 1) continue;
    r->turn = 0;
  }
}

#define ENTRY(name) {#name, name}
static const struct {
  const char *name;
  void (*run)(struct room *);
} loops[] = {ENTRY(two_words),      ENTRY(modulo),  ENTRY(mask),        ENTRY(pointer),
             ENTRY(stride_of_zero), ENTRY(list),    ENTRY(indirect),    ENTRY(nested),
             ENTRY(long_scan),      ENTRY(seqlock), ENTRY(bounded),     ENTRY(storing),
             ENTRY(lock),           ENTRY(library), ENTRY(interpreter), ENTRY(ping_pong)};

static struct room *room;

static void map_room(int file) {
  const int flags = MAP_SHARED | (file < 0 ? MAP_ANONYMOUS : 0);
  room = mmap(NULL, sizeof *room, PROT_READ | PROT_WRITE, flags, file, 0);
  if (room == MAP_FAILED) abort();
}

static void *spin(void *loop) {
  room->entered = 1;
  loops[*(const intptr_t *)loop].run(room);
  return NULL;
}

#ifdef WAITER
// It has neither processes, threads nor signals.
int main(int count, char **arguments) {
  map_room(open("room", O_RDWR));
  spin(&(intptr_t){strtol(arguments[count - 1], NULL, 10)});
  return 0;
}
#else
#include <pthread.h>
#include <sys/shm.h>
#include <sys/wait.h>

static void reset(void) {
  memset(room, 0, sizeof *room);
  room->size = kSlots;
  room->sequence = room->lock = 1;
  room->text[0] = '-';
  for (int i = 0; i < kSlots; ++i) room->ring[i].next = (i + 1) % kSlots;
}

static void release(intptr_t loop) {
  do usleep(1000);
  while (!room->entered);
  room->flag = room->other = room->slots[5] = room->atoms[5] = room->ring[5].value = 1;
  room->many[kManySlots / 2] = 1;
  room->sequence = room->lock = room->text[0] = 0;
  for (int round = 0; loops[loop].run == ping_pong && round < kRounds; ++round) {
    room->turn = 1;
    while (room->turn != 0) continue;
  }
}

static void in_thread(intptr_t loop) {
  pthread_t thread;
  pthread_create(&thread, NULL, spin, &loop);
  release(loop);
  pthread_join(thread, NULL);
}

static const char *waiter;

static void in_child(intptr_t loop) {
  char number[12];
  snprintf(number, sizeof number, "%d", (int)loop);
  if (fork() == 0) {
    if (waiter != NULL) execl(waiter, waiter, number, NULL);
    if (waiter == NULL) spin(&loop);
    _exit(waiter != NULL);
  }
  release(loop);
  int status = -1;
  wait(&status);
  if (status != 0) printf("%s ended with %d\n", loops[loop].name, status);
}

static void run_all(const char *where, void (*run)(intptr_t)) {
  for (size_t loop = 0; loop < sizeof loops / sizeof *loops; ++loop) {
    reset();
    run((intptr_t)loop);
  }
  puts(where);
  fflush(stdout);
}

int main(int count, char **arguments) {
  map_room(-1);
  run_all("threads", in_thread);
  run_all("anonymous", in_child);
  const int segment = shmget(IPC_PRIVATE, sizeof *room, 0600);
  room = shmat(segment, NULL, 0);
  shmctl(segment, IPC_RMID, NULL);
  run_all("System V", in_child);
  const int file = open("room", O_RDWR | O_CREAT, 0600);
  if (ftruncate(file, sizeof *room) != 0) return 1;
  map_room(file);
  waiter = arguments[count - 1];
  run_all("exec", in_child);
  return 0;
}
#endif
