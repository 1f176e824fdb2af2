// Prints "ready", waits for SIGTERM in the way that its argument names, and prints what came.

#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/signalfd.h>
#include <unistd.h>

static volatile sig_atomic_t received;
static sem_t posted;
static pthread_mutex_t held = PTHREAD_MUTEX_INITIALIZER;

static void Handle(int number) {
  received = number;
  sem_post(&posted);
}

static void* Idle(void* unused) {
  sem_t never;
  sem_init(&never, 0, 0);
  for (;;) sem_wait(&never);
  return unused;
}

static void* End(void* unused) { return unused; }

static void* Lock(void* unused) {
  pthread_mutex_lock(&held);
  return unused;
}

static pthread_t Start(void* (*function)(void*)) {
  pthread_t thread;
  pthread_create(&thread, NULL, function, NULL);
  return thread;
}

int main(int argc, char** argv) {
  const char* const how = argv[1];
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGTERM);
  sem_init(&posted, 0, 0);
  if (strncmp(how, "sig", 3) == 0 || strcmp(how, "blocked") == 0) {
    sigprocmask(SIG_BLOCK, &set, NULL);
  } else {
    sigaction(SIGTERM, &(struct sigaction){.sa_handler = Handle}, NULL);
  }
  if (argc > 2) Start(Idle);
  if (argc > 2) Start(End);
  puts("ready");
  fflush(stdout);

  if (strcmp(how, "pause") == 0) {
    while (!received) pause();
  } else if (strcmp(how, "read") == 0) {
    int ends[2];
    char byte;
    if (pipe(ends) != 0 || read(ends[0], &byte, 1) != -1 || errno != EINTR) return 1;
  } else if (strcmp(how, "semaphore") == 0) {
    while (sem_wait(&posted) != 0) continue;
  } else if (strcmp(how, "calls") == 0) {
    while (!received) getppid();
  } else if (strcmp(how, "sigwait") == 0) {
    received = sigwaitinfo(&set, NULL);
  } else if (strcmp(how, "signalfd") == 0) {
    struct signalfd_siginfo info;
    if (read(signalfd(-1, &set, 0), &info, sizeof info) > 0) received = (int)info.ssi_signo;
  } else if (strcmp(how, "blocked") == 0) {
    do sigpending(&set);
    while (!sigismember(&set, SIGTERM));
    received = sigwaitinfo(&set, NULL);
  } else if (strcmp(how, "deadlock") == 0) {
    pthread_mutex_lock(&held);
    pthread_join(Start(Lock), NULL);
  }
  printf("signal %d\n", received);
  return 0;
}
