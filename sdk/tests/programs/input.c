// Reads standard input in several ways, and looks for its terminal.
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

int main(void) {
  struct stat status;
  fstat(0, &status);
  printf("%s\n", S_ISFIFO(status.st_mode) ? "pipe" : ttyname(0));
  const int terminal = open("/dev/tty", O_RDWR);
  fflush(stdout);
  if (terminal < 0) {
    puts(strerror(errno));
  } else {
    dprintf(terminal, "to the terminal\n");
  }

  const int again = open("/dev/stdin", O_RDONLY | O_NONBLOCK);
  if ((fcntl(again, F_GETFL) & ~fcntl(0, F_GETFL) & O_NONBLOCK) == 0) puts("shared status flags");

  char first[4] = "";
  int waiting = 0;
  if (read(open("/dev/stdin", O_RDONLY), first, 3) != 3 || ioctl(0, FIONREAD, &waiting)) return 1;
  long rest = 0;
  while (getchar() == 'x') ++rest;
  struct pollfd input = {.fd = 0, .events = POLLIN};
  poll(&input, 1, 0);
  printf("%s %d %ld %d %d\n", first, waiting > 0, rest, feof(stdin), !!(input.revents & POLLHUP));
  return 0;
}
