// Ends a thread that waits for a connection as servers do: by a signal. An alarm ends what the main
// thread waits for, and no other thread's sleep.
#include <errno.h>
#include <netinet/in.h>
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

static atomic_int ended;

static void on_signal(int number) { (void)number; }

static void *serve(void *unused) {
  const struct sockaddr_in any = {.sin_family = AF_INET};
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  bind(listener, (const struct sockaddr *)&any, sizeof any);
  listen(listener, 1);
  const int connection = accept(listener, NULL, NULL);
  printf("accept %d %d\n", connection, errno == EINTR);
  ended = 1;
  return unused;
}

// Has need of a usual stack.
static void on_alarm(int number) {
  char text[50000];
  memset(text, number, sizeof text);
  write(-1, text, sizeof text);
}

static void wait_for_alarm(void) {
  // It repeats, since the first signal may come before the call.
  const struct itimerval often = {.it_interval = {.tv_usec = 20000},
                                  .it_value = {.tv_usec = 20000}};
  setitimer(ITIMER_REAL, &often, NULL);
  pause();
  alarm(0);
}

static void *rest(void *unused) {
  (void)unused;
  return usleep(200000) == 0 ? "slept" : "woken";
}

static sigjmp_buf limit;

static void on_limit(int number) {
  (void)number;
  siglongjmp(limit, 1);
}

// What was waited for can be closed then, and the other end hears of it.
static void jump(void) {
  int ends[2];
  char byte;
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  signal(SIGALRM, on_limit);
  if (sigsetjmp(limit, 1) == 0) {
    const struct itimerval soon = {.it_value = {.tv_usec = 20000}};
    setitimer(ITIMER_REAL, &soon, NULL);
    recv(ends[0], &byte, 1, 0);
  }
  close(ends[0]);
  printf("after a jump %zd\n", recv(ends[1], &byte, 1, MSG_DONTWAIT));
}

static void alarms(void) {
  pthread_t thread;
  void *outcome;
  signal(SIGALRM, on_alarm);
  wait_for_alarm();
  pthread_create(&thread, NULL, rest, NULL);
  wait_for_alarm();
  pthread_join(thread, &outcome);
  puts(outcome);
}

int main(void) {
  alarms();
  jump();
  const struct sigaction action = {.sa_handler = on_signal};
  sigaction(SIGUSR1, &action, NULL);
  pthread_t thread;
  pthread_create(&thread, NULL, serve, NULL);
  // It may not wait yet.
  while (!ended) {
    pthread_kill(thread, SIGUSR1);
    usleep(1000);
  }
  pthread_join(thread, NULL);
  puts("joined");
  return 0;
}
