// The master of a pseudo-terminal. Only a shared kernel has these, and the private call makes the
// linker choose one.

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>

#include "syscall.h"

__kernel_call __kernel_pseudo_terminals;

static int HasTerminals(void) {
  return __syscall_ret(__kernel_pseudo_terminals(0, 0, 0, 0, 0, 0)) == 0;
}

// POSIX has EINVAL for a descriptor that is no master.
static int AskMaster(int master, int request) {
  int number = 0;
  if (!HasTerminals()) return -1;
  if (ioctl(master, request, &number) == 0) return 0;
  if (errno == ENOTTY) errno = EINVAL;
  return -1;
}

int posix_openpt(int flags) {
  const int master = HasTerminals() ? open("/dev/ptmx", flags) : -1;
  if (master < 0 && errno == ENOSPC) errno = EAGAIN;
  return master;
}

int grantpt(int master) { return AskMaster(master, TIOCGPTN); }

int unlockpt(int master) { return AskMaster(master, TIOCSPTLCK); }

int __ptsname_r(int master, char *name, size_t size) {
  int number;
  if (ioctl(master, TIOCGPTN, &number) != 0) return errno;
  if (name == NULL) size = 0;
  return (size_t)snprintf(name, size, "/dev/pts/%d", number) < size ? 0 : ERANGE;
}
weak_alias(__ptsname_r, ptsname_r);
