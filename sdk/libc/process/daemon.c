// daemon, which in a program without processes goes on without a fork. It then keeps its standard
// streams, which are the only way to see its messages.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

int daemon(int keep_directory, int keep_descriptors) {
  const pid_t child = fork();
  if (child > 0) _exit(0);
  if (child < 0 && errno != ENOSYS) return -1;
  if (setsid() < 0 || (!keep_directory && chdir("/") < 0)) return -1;
  if (child < 0 || keep_descriptors) return 0;
  const int null = open("/dev/null", O_RDWR);
  if (null < 0) return -1;
  for (int stream = 0; stream <= 2; ++stream) dup2(null, stream);
  if (null > 2) close(null);
  return 0;
}
