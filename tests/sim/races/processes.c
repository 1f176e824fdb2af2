// Races between processes, each with its correct twin: processes CASE [buggy].
#include <assert.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

static bool is_buggy;
static struct {
  pthread_mutex_t mutex;
  int plain;
  atomic_int atomic;
} *shared;

static void AwaitChild(void) {
  int status = -1;
  assert(wait(&status) > 0 && status == 0);
}

static void RunTwice(void (*body)(void)) {
  for (int i = 0; i < 2; ++i) {
    if (fork() != 0) continue;
    body();
    _exit(0);
  }
  AwaitChild();
  AwaitChild();
}

static void Count(void) {
  for (int i = 0; i < 10; ++i) {
    if (!is_buggy) pthread_mutex_lock(&shared->mutex);
    shared->plain++;
    if (!is_buggy) pthread_mutex_unlock(&shared->mutex);
    shared->atomic++;
  }
}

static void Counter(void) {
  pthread_mutexattr_t attributes;
  pthread_mutexattr_init(&attributes);
  pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
  pthread_mutex_init(&shared->mutex, &attributes);
  RunTwice(Count);
  assert(shared->plain == 20 && shared->atomic == 20);
}

static void CountUnderSpinLock(void) {
  for (int i = 0; i < 10; ++i) {
    if (is_buggy) {
      while (shared->atomic) continue;
      shared->atomic = 1;
    } else {
      while (atomic_exchange(&shared->atomic, 1)) continue;
    }
    shared->plain++;
    shared->atomic = 0;
  }
}

static void SpinLock(void) {
  RunTwice(CountUnderSpinLock);
  assert(shared->plain == 20);
}

static void BecomeLeader(void) {
  if (access("leader", F_OK) == 0) return;
  if (open("leader", O_CREAT | O_WRONLY | (is_buggy ? 0 : O_EXCL), 0600) >= 0) shared->atomic++;
}

static void LockFile(void) {
  RunTwice(BecomeLeader);
  assert(shared->atomic == 1);
}

static int CountInFile(void) {
  const int fd = open("count", O_CREAT | O_RDWR, 0600);
  if (!is_buggy) flock(fd, LOCK_EX);
  int count = 0;
  assert(pread(fd, &count, sizeof count, 0) >= 0);
  ++count;
  assert(pwrite(fd, &count, sizeof count, 0) == sizeof count);
  close(fd);
  return count;
}

static void CountTwiceInFile(void) {
  CountInFile();
  CountInFile();
}

static void FileCounter(void) {
  RunTwice(CountTwiceInFile);
  assert(CountInFile() == 5);
}

static volatile sig_atomic_t was_signaled;

static void NoteSignal(int) { was_signaled = 1; }

// The signal kills a child that has not yet installed its handler.
static void EarlySignal(void) {
  if (!is_buggy) signal(SIGUSR1, NoteSignal);
  const pid_t child = fork();
  if (child == 0) {
    signal(SIGUSR1, NoteSignal);
    while (!was_signaled) usleep(1000);
    _exit(0);
  }
  usleep(1000);
  kill(child, SIGUSR1);
  AwaitChild();
}

int main(int argc, char **argv) {
  static const struct {
    const char *name;
    void (*run)(void);
  } cases[] = {{"counter", Counter},
               {"spin-lock", SpinLock},
               {"lock-file", LockFile},
               {"file-counter", FileCounter},
               {"early-signal", EarlySignal}};
  is_buggy = argc > 2;
  shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  for (size_t i = 0; i < sizeof cases / sizeof *cases; ++i) {
    if (strcmp(argv[1], cases[i].name) != 0) continue;
    cases[i].run();
    return 0;
  }
  return 2;
}
