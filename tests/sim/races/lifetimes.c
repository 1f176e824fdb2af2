// Uses of freed memory that need a fault or a stall. The arguments are the name of one, and `buggy`
// or `correct`.
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { kEntries = 40, kVictim = 27 };

struct Entry {
  atomic_int references;
  int hits;
  char text[40];
};

static bool is_buggy;
static struct Entry *table[kEntries];
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_rwlock_t rwlock = PTHREAD_RWLOCK_INITIALIZER;
static atomic_int requests;
static _Thread_local volatile long sink;

static void *LookUp(void *) {
  for (int i = 0; i < kEntries; ++i) {
    char copy[40] = "";
    ++requests;
    pthread_rwlock_rdlock(&rwlock);
    const struct Entry *const entry = table[i];
    if (is_buggy) pthread_rwlock_unlock(&rwlock);
    if (entry) strcpy(copy, entry->text);
    if (!is_buggy) pthread_rwlock_unlock(&rwlock);
    sink = copy[0] != 0;
  }
  return NULL;
}

static void *Evict(void *) {
  ++requests;
  pthread_rwlock_wrlock(&rwlock);
  free(table[kVictim]);
  table[kVictim] = NULL;
  pthread_rwlock_unlock(&rwlock);
  return NULL;
}

static void Release(struct Entry *entry) {
  if (--entry->references == 0) free(entry);
}

static void *Borrow(void *) {
  for (int i = 0; i < kEntries; ++i) {
    pthread_mutex_lock(&mutex);
    struct Entry *const entry = table[i];
    if (entry && !is_buggy) ++entry->references;
    pthread_mutex_unlock(&mutex);
    if (!entry) continue;
    if (is_buggy) ++entry->references;
    sink = entry->hits;
    Release(entry);
  }
  return NULL;
}

static void *Unlink(void *) {
  for (int i = 0; i < kEntries; ++i) {
    pthread_mutex_lock(&mutex);
    struct Entry *const entry = table[i];
    if (i == kVictim) table[i] = NULL;
    pthread_mutex_unlock(&mutex);
    if (i == kVictim) Release(entry);
  }
  return NULL;
}

static void *UnlinkLater(void *) {
  usleep(5000);
  return Unlink(NULL);
}

static void *DropAll(void *) {
  for (int i = 0; i < kEntries; ++i) {
    struct Entry *const entry = table[i];
    const int left = --entry->references;
    if ((is_buggy ? entry->references : left) == -1) free(entry);
  }
  return NULL;
}

static int *items, count = 1, capacity = 64;

static void *Append(void *) {
  for (int i = 0; i < 100; ++i) {
    pthread_mutex_lock(&mutex);
    if (++count > capacity) {
      int *const larger = realloc(items, (capacity *= 2) * sizeof *items);
      if (!larger) abort();
      items = larger;
    }
    pthread_mutex_unlock(&mutex);
  }
  return NULL;
}

static void *UpdateLast(void *) {
  for (int i = 0; i < 100; ++i) {
    pthread_mutex_lock(&mutex);
    int *const last = &items[count - 1];
    if (is_buggy) pthread_mutex_unlock(&mutex);
    *last = i;
    if (!is_buggy) pthread_mutex_unlock(&mutex);
  }
  return NULL;
}

static void Race(void *(*first)(void *), void *(*second)(void *)) {
  pthread_t threads[2];
  pthread_create(&threads[0], NULL, first, NULL);
  pthread_create(&threads[1], NULL, second, NULL);
  for (int i = 0; i < 2; ++i) pthread_join(threads[i], NULL);
}

static bool Store(int log, struct Entry *entry) {
  if (write(log, entry, sizeof *entry) == sizeof *entry && fsync(log) == 0) return true;
  if (is_buggy) free(entry);
  return false;
}

static void StoreAll(void) {
  const int log = open("log", O_WRONLY | O_CREAT | O_APPEND, 0644);
  for (int i = 0; i < 5; ++i) {
    struct Entry *const entry = table[i];
    // NOLINTNEXTLINE(clang-analyzer-unix.Malloc)
    if (!Store(log, entry)) printf("%d hits are lost\n", entry->hits);
  }
}

// A record has two parts, so a crash can leave one whose read is short.
static void Recover(void) {
  const int log = open("log", O_RDWR | O_CREAT | O_APPEND, 0644);
  for (int i = 0; i < kEntries; ++i) {
    const size_t size = read(log, table[i], sizeof **table);
    if (size == 0 || size == sizeof **table) continue;
    free(table[i]);
    if (!is_buggy) table[i] = NULL;
  }
  for (int i = 0; i < 5; ++i) {
    if (!table[i]) continue;
    ++table[i]->hits;
    sink = write(log, table[i], 8);
    sink = write(log, table[i]->text, sizeof table[i]->text);
  }
}

int main(int, char **argv) {
  is_buggy = strcmp(argv[2], "buggy") == 0;
  for (int i = 0; i < kEntries; ++i) {
    table[i] = calloc(1, sizeof **table);
    table[i]->references = 1;
  }
  items = calloc(capacity, sizeof *items);
  if (strcmp(argv[1], "eviction") == 0) Race(LookUp, Evict);
  if (strcmp(argv[1], "early-eviction") == 0) Race(Evict, LookUp);
  if (strcmp(argv[1], "late-reference") == 0) Race(Unlink, Borrow);
  if (strcmp(argv[1], "expiry") == 0) Race(UnlinkLater, Borrow);
  if (strcmp(argv[1], "last-reference") == 0) Race(DropAll, DropAll);
  if (strcmp(argv[1], "growth") == 0) Race(Append, UpdateLast);
  if (strcmp(argv[1], "error-path") == 0) StoreAll();
  if (strcmp(argv[1], "recovery") == 0) Recover();
}
