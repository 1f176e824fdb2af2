// musl's openpty opens /dev/ptmx itself, which does not make the linker choose a shared kernel.

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <pty.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "syscall.h"

int openpty(int *master, int *slave, char *name, const struct termios *settings,
            const struct winsize *size) {
  const int opened = posix_openpt(O_RDWR | O_NOCTTY);
  if (opened < 0) return -1;
  char path[32];
  unlockpt(opened);
  __ptsname_r(opened, path, sizeof path);
  // Not a cancellation point, which would lose the master.
  const int other = (int)__sys_open(path, O_RDWR | O_NOCTTY);
  if (other < 0) {
    __syscall(SYS_close, opened);
    errno = -other;
    return -1;
  }
  if (settings != NULL) tcsetattr(other, TCSANOW, settings);
  if (size != NULL) ioctl(other, TIOCSWINSZ, size);
  if (name != NULL) memcpy(name, path, strlen(path) + 1);
  *master = opened;
  *slave = other;
  return 0;
}
