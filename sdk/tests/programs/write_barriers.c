// What write-barriers.test.ts runs. The macro MAPPING has the arguments of its one call of mmap.
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

typedef long long Vector __attribute__((vector_size(16), aligned(1)));
typedef long long Lane __attribute__((aligned(1)));

#ifndef MAPPING
#define MAPPING 128 << 20, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS
#endif

enum { kMebibyte = 1 << 20, kCard = 512, kKinds = 8 };

// Each kind of store begins in the last byte of a card, far from the others.
__attribute__((noinline)) static void Store(char *place, int kind, char value) {
  volatile Vector source = {value, value};
  const Vector vector = source;
  char bytes[kCard + 1];
  if (kind == 0) *(Vector *)place = vector;
  if (kind == 1) *(Lane *)place = vector[1];
  if (kind == 2) *(Vector *)(place + kCard - 1) = vector;
  if (kind == 3) memset(place, value, kCard);
  if (kind == 4) memset(place, value, kCard + 2);
  if (kind == 5) memcpy(place, memset(bytes, value, sizeof bytes), sizeof bytes);
  if (kind == 6) __atomic_exchange_n(place + 3 * kCard + 1, value, __ATOMIC_SEQ_CST);
  // The address waits on the operand stack during a block.
  if (kind == 7) place[value > 0 ? kCard : getpid()] = value > 1 ? value : (char)getppid();
}

static unsigned Sum(const char *bytes, size_t size) {
  unsigned sum = 0;
  for (size_t i = 0; i < size; ++i) sum = sum * 31 + (unsigned char)bytes[i];
  return sum;
}

// Prints the kinds of store that the parent can see, or that the child loses.
static void TryStores(void) {
  enum { kSize = 64 * kCard };
  char *const area = memset(aligned_alloc(kCard, kSize), 1, kSize);
  const unsigned before = Sum(area, kSize);
  for (int kind = 0; kind < kKinds; ++kind) {
    if (fork() == 0) {
      Store(area + 20 * kCard - 1, kind, 2);
      const unsigned after = Sum(area, kSize);
      raise(SIGSTOP);
      _exit(after == before || Sum(area, kSize) != after);
    }
    int status = 0;
    const pid_t child = waitpid(-1, &status, WUNTRACED);
    const int is_intact = Sum(area, kSize) == before;
    kill(child, SIGCONT);
    wait(&status);
    if (!is_intact || status != 0) printf("%d ", kind);
  }
  puts("done");
}

// Prints how many workers have found their heap as it should be.
static void StartWorkers(int count) {
  enum { kSize = 32 * kMebibyte };
  volatile char *const heap = memset(malloc(kSize), 1, kSize);
  int ends[2];
  pipe(ends);
  for (int i = 0; i < count; ++i) {
    if (fork() != 0) continue;
    heap[i * kCard] = 2;
    close(ends[1]);
    read(ends[0], ends, 1);
    int sum = 0;
    for (int j = 0; j < count; ++j) sum += heap[j * kCard];
    _exit(sum != count + 1);
  }
  close(ends[1]);
  int good = 0;
  for (int status = 0; wait(&status) > 0;) good += status == 0;
  printf("%d\n", good);
}

int main(int count, char **arguments) {
  volatile char *const mapped = mmap(NULL, MAPPING, -1, 0);
  if (count < 2) return 0;
  if (strcmp(arguments[1], "stores") == 0) TryStores();
  if (strcmp(arguments[1], "workers") == 0) StartWorkers(100);
  if (strcmp(arguments[1], "exec") == 0) execl("/proc/self/exe", "again", "stores", NULL);
  if (strcmp(arguments[1], "trap") == 0) mapped[-1 - (long)mapped] = 1;  // The trap is here.
}
