// musl's setusershell does not start again if the list is open.
#define _GNU_SOURCE
#include <unistd.h>

static void Open(void);
#define setusershell Open
#include <src/legacy/getusershell.c>  // NOLINT(bugprone-suspicious-include)
#undef setusershell

void setusershell(void) {
  endusershell();
  Open();
}
