// The subject of the debugger's tests, which find its lines by their comments.
#include <assert.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define NOINLINE __attribute__((noinline))

struct Account {
  const char* owner;
  long long balance;
  double rate;
  struct Account* next;
};

struct Account savings = {"Bob", 5000000000, 1.5, NULL};
int deposits;
_Thread_local int own;
volatile int is_done;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

NOINLINE int Fee(int depth) {
  if (depth == 0) return deposits;  // fee
  const int rest = Fee(depth - 1);  // recurse
  usleep(rest);                     // recursed
  return rest + depth;
}

NOINLINE void Deposit(struct Account* account, int amount, float share) {
  ++deposits;                  // deposit
  account->balance += amount;  // add
  assert(amount < 100);        // assert
  printf("%s %d %g\n", account->owner, amount, share);
}

static void* Lock(void* argument) {
  const int number = *(int*)argument;
  own = number;
  pthread_mutex_lock(&lock);  // lock
  printf("%d\n", number + own);
  return NULL;
}

NOINLINE unsigned Compute(unsigned value) {
  for (int i = 0; i < 1000000; ++i) value = value * value + i;
  return value;
}

NOINLINE void Fail(const char* how, struct Account* account) {
  pthread_t thread;
  int number = 77;
  if (strcmp(how, "deadlock") == 0 || strcmp(how, "assert") == 0) {
    pthread_mutex_lock(&lock);
    pthread_create(&thread, NULL, Lock, &number);
    usleep(1000);
    if (*how == 'a') Deposit(account, 100, 0);  // overdraw
    pthread_join(thread, NULL);                 // join
  }
  if (strcmp(how, "exit") == 0) exit(3);                // exit
  if (strcmp(how, "signal") == 0) raise(SIGTERM);       // signal
  if (strcmp(how, "divide") == 0) deposits /= is_done;  // divide
  // NOLINTNEXTLINE(clang-analyzer-core.NullDereference)
  if (strcmp(how, "null") == 0) account->next->next->rate = 1;        // null
  while (strcmp(how, "sleep") == 0 && deposits++ < 50000) usleep(1);  // sleep
  if (strcmp(how, "spin") == 0) {
    while (!is_done) continue;  // spin
  }
  if (strcmp(how, "compute") == 0) printf("%u\n", Compute(deposits));
  printf("%s %s\n", how, account->owner);
}

int main(int argc, char** argv) {
  struct Account account = {"Alice", 10, 0.25, &savings};
  const int amount = argc * 21;
  Deposit(&account, amount, 0.5f);  // first
  usleep(1000);                     // second
  const int fee = Fee(3);           // third
#ifdef FORKS
  const pid_t child = fork();  // fork
  if (child > 0) {             // forked
    wait(NULL);                // wait
  } else {
    deposits = 50;
    if (argc > 2) Fail(argv[2], &account);
    _exit(0);  // child
  }
#endif
  Fail(argv[1], &account);  // fail
  printf("%d %d\n", amount, fee);
}
