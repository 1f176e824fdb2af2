// A line with a mark in its comment has a count that tests/sim/coverage.test.ts knows.
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static int Save(int file) {
  if (write(file, "x", 1) == 1 && fsync(file) == 0) return 0;
  perror("log");  // error
  return -1;
}

static void *Work(void *unused) {
  for (volatile int i = 0; i < 100; i = i + 1)
    if (i >= 0) getuid();  // thread
  if (sizeof unused == 3) return NULL;
  return unused;  // folded
}

#ifdef CHILDREN
// More children than a node has instances, none of which calls exit.
static void StartChildren(void) {
  pid_t children[20];
  for (int i = 0; i < 20; ++i) {
    if ((children[i] = fork()) != 0) continue;
    getuid();  // child
    if (i % 2 == 0) execl("/proc/self/exe", "covered", "again", NULL);
    pause();
  }
  sleep(60);
  for (int i = 0; i < 20; ++i) kill(children[i], SIGKILL);
  while (wait(NULL) > 0) continue;
}
#endif

int main(int argc, char **argv) {
  if (argc > 1 && strcmp(argv[1], "again") == 0) {
    _exit(0);  // exec
  }
  const int file = open("/log", O_WRONLY | O_CREAT, 0644);  // start
  pthread_t thread;
  pthread_create(&thread, NULL, Work, NULL);
  Work(NULL);
  pthread_join(thread, NULL);
  for (int i = 0; i < 10; ++i) Save(file);
#ifdef CHILDREN
  StartChildren();
#endif
}
