// Ends in the way that its first argument names. With -DFORKS, a second argument makes a child do
// so.
#include <assert.h>
#include <backtab/assert.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static int count;

static void *Count(void *unused) {
  ++count;
  return unused;
}

static void RaiseAgain(int number) {
  signal(number, SIG_DFL);
  raise(number);
}

// Fails if a call does, or if it has been here before.
static void Store(void) {
  const int file = open("/store", O_WRONLY | O_CREAT | O_EXCL, 0644);
  if (write(file, "data", 4) != 4 || fsync(file) != 0) exit(2);
}

static void End(const char *how) {
  printf("the first line is flushed\n");
  printf("about to %s\n", how);
  if (strcmp(how, "handle") == 0) signal(SIGABRT, RaiseAgain);
  if (strcmp(how, "assert") == 0 || strcmp(how, "handle") == 0) assert(count == 7);
  if (strcmp(how, "exit") == 0) _exit(3);
  if (strcmp(how, "raise") == 0) raise(SIGSEGV);
  if (strcmp(how, "terminate") == 0) raise(SIGTERM);
  if (strcmp(how, "store") == 0) Store();
  if (strcmp(how, "claim") == 0) BACKTAB_ALWAYS(count == 7, "the count is 7");
  if (strcmp(how, "buffer") == 0) {
    FILE *const file = fopen(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), "w");
    fprintf(file, "%s\n", getenv("LINE"));
    _exit(0);
  }
  if (strcmp(how, "count") == 0) {
    pthread_t thread;
    pthread_create(&thread, NULL, Count, NULL);
    pthread_join(thread, NULL);
  }
  if (strcmp(how, "expect") == 0) {
    printf("sum.cc:7: Failure\n  Which is: <1> & \"]]>\x01\xff\n[  FAILED  ] Sum.Adds\n");
    for (int i = 0; i < 999; ++i) printf("[       OK ] Other.%d\n", i);
    Store();
    exit(1);
  }
}

int main(int argc, char **argv) {
#ifdef FORKS
  if (argc > 2 && fork() != 0) return wait(NULL) < 0;
#endif
  if (argc > 1) End(argv[1]);
  return argc == 1;
}
