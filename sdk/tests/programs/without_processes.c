// A program with a kernel of its own, for a shared kernel to start.
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static volatile sig_atomic_t received;

static void Receive(int number) { received = number; }

static void *Send(void *unused) {
  kill(getpid(), SIGUSR1);
  return unused;
}

int main(int count, char **arguments) {
  signal(SIGUSR1, Receive);
  pthread_t thread;
  if (pthread_create(&thread, NULL, Send, NULL) != 0 || pthread_join(thread, NULL) != 0) return 1;
  printf("%s %s, parent %d, signal %d\n", arguments[count - 1], getenv("GREETING"), getppid(),
         received);
  return 9;
}
