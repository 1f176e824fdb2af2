#include <signal.h>
#include <stdio.h>
#include <string.h>

static char *MuslText(int number);
#define strsignal MuslText
#include <src/string/strsignal.c>  // NOLINT(bugprone-suspicious-include)
#undef strsignal

char *strsignal(int number) {
  if (number == SIGFPE) return "Floating point exception";
  if (number == SIGCHLD) return "Child exited";
  if (number > 0 && number <= SIGSYS) return MuslText(number);
  static _Thread_local char text[sizeof "Unknown signal -2147483648"];
  if (number >= SIGRTMIN && number <= SIGRTMAX) {
    sprintf(text, "Real-time signal %d", number - SIGRTMIN);
  } else {
    sprintf(text, "Unknown signal %d", number);
  }
  return text;
}
