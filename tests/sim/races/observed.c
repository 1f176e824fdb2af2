// What a trace could disturb: the kernel's short paths, and nodes that compete for turns.
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static sem_t turns[2];
static _Atomic int yields;

static void Ignore(int number) { (void)number; }

static void* Alternate(void* is_second) {
  for (int i = 0; i < 100; ++i) {
    sem_post(&turns[is_second == NULL]);
    sem_wait(&turns[is_second != NULL]);
    sigset_t mask;
    sigprocmask(SIG_SETMASK, NULL, &mask);
  }
  return NULL;
}

static void* Yield(void* unused) {
  for (; yields < 1000; ++yields) sched_yield();
  return unused;
}

int main(int argc, char** argv) {
  const char* const name = argv[argc - 1];
  pthread_t thread;
  signal(SIGINT, Ignore);
#ifdef FORKS
  if (fork() > 0) wait(NULL);
#endif
  if (strcmp(name, "switches") == 0) {
    pthread_create(&thread, NULL, Alternate, &thread);
    Alternate(NULL);
  } else if (strcmp(name, "files") == 0) {
    pthread_create(&thread, NULL, Yield, NULL);
    for (int i = 0; i < 2; ++i) {
      const int file = open("/log", O_CREAT | O_RDWR | O_SYNC, 0600);
      dprintf(file, "%d\n", yields);
      usleep(100);
      close(file);
    }
  } else {
    for (int i = 0; i < 300; ++i) {
      struct timespec now;
      clock_gettime(CLOCK_MONOTONIC, &now);
      dprintf(1, "%ld\n", now.tv_nsec);
    }
    return 0;
  }
  return pthread_join(thread, NULL);
}
