// As on Linux, a null value stops the timer.
#include <sys/time.h>

static __typeof(setitimer) SetTimer;
#define setitimer SetTimer
#include <src/signal/setitimer.c>  // NOLINT(bugprone-suspicious-include)
#undef setitimer

int setitimer(int which, const struct itimerval *restrict value, struct itimerval *restrict old) {
  return SetTimer(which, value ? value : &(struct itimerval){0}, old);
}
