// Has nothing but a handler for SIGTERM, and spins until that has run. With an argument it restores
// the default action first.
#include <signal.h>
#include <stdio.h>

static volatile sig_atomic_t stop;

static void set_flag(int number) { stop = number; }

int main(int count, char **arguments) {
  (void)arguments;
  signal(SIGTERM, set_flag);
  if (count > 1) signal(SIGTERM, SIG_DFL);
  puts("ready");
  fflush(stdout);
  while (!stop) continue;
  return 7;
}
