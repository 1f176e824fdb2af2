// Ends while another thread has a stream locked.
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <unistd.h>

static volatile int held;

static void *hold_output(void *unused) {
  // Nothing is there, and nothing of the call may stay.
  if (write(-1, "", 1) != -1) puts("written");
  flockfile(stdout);
  fputs("the end\n", stdout);
  held = 1;
  pause();
  return unused;
}

int main(void) {
  pthread_t thread;
  if (pthread_create(&thread, NULL, hold_output, NULL) != 0) return 1;
  while (!held) sched_yield();
  return 0;
}
