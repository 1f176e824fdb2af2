// What handlers end: calls that wait, sleeps, a stretch of code that they jump out of, and a
// program that gives up.
#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static sigjmp_buf limit;

static void on_alarm(int number) { (void)number; }

static void on_limit(int number) {
  (void)number;
  siglongjmp(limit, 1);
}

static void on_abort(int number) {
  printf("SIGABRT %d\n", number == SIGABRT);
  fflush(stdout);
  _exit(7);
}

static void set_alarm(void) {
  const struct itimerval soon = {.it_value = {.tv_usec = 20000}};
  setitimer(ITIMER_REAL, &soon, NULL);
}

// For a call that has to be interrupted: the first signal may come before it.
static void repeat_alarm(void) {
  const struct itimerval often = {.it_interval = {.tv_usec = 20000},
                                  .it_value = {.tv_usec = 20000}};
  setitimer(ITIMER_REAL, &often, NULL);
}

static int ends[2];

static void on_data_wanted(int number) {
  (void)number;
  if (write(ends[1], "late", 4) != 4) abort();
}

static void on_hang_up(int number) {
  (void)number;
  close(ends[0]);
}

// With a handler that ends calls, and with some after which they go on if they can.
static void receive(void) {
  char text[5] = "";
  struct sigaction action = {.sa_handler = on_alarm};
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  sigaction(SIGALRM, &action, NULL);
  repeat_alarm();
  const ssize_t none = read(ends[0], text, 4);
  alarm(0);
  printf("read %zd %d\n", none, errno == EINTR);
  signal(SIGALRM, on_data_wanted);
  set_alarm();
  const ssize_t some = read(ends[0], text, 4);
  printf("read %zd %s\n", some, text);
  const struct timeval limit = {.tv_sec = 30};
  setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  signal(SIGALRM, on_alarm);
  repeat_alarm();
  const ssize_t limited = recv(ends[0], text, 4, 0);
  alarm(0);
  printf("recv with a time limit %zd %d\n", limited, errno == EINTR);
  const struct timeval none_any_more = {0};
  setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &none_any_more, sizeof none_any_more);
  signal(SIGALRM, on_hang_up);
  set_alarm();
  const ssize_t closed = recv(ends[0], text, 4, 0);
  printf("recv of a closed socket %zd %d\n", closed, errno == EBADF);
}

int main(void) {
  receive();
  signal(SIGALRM, on_alarm);
  struct timespec time = {.tv_sec = 30};
  repeat_alarm();
  const int slept = nanosleep(&time, &time);
  alarm(0);
  printf("nanosleep %d %d, more than 20 s left: %d\n", slept, errno == EINTR, time.tv_sec > 20);
  repeat_alarm();
  const unsigned left = sleep(30);
  alarm(0);
  printf("sleep: %d\n", left > 20);

  signal(SIGALRM, on_limit);
  for (int round = 0; round < 2; ++round) {
    if (sigsetjmp(limit, 1) != 0) {
      printf("out of time\n");
      continue;
    }
    set_alarm();
    sleep(30);
    printf("slept\n");
  }
  signal(SIGABRT, on_abort);
  abort();
}
