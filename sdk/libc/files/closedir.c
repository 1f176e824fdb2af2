// As in glibc, a null stream is an error and no crash.
#include <dirent.h>
#include <errno.h>

static __typeof(closedir) CloseStream;
#define closedir CloseStream
#include <src/dirent/closedir.c>  // NOLINT(bugprone-suspicious-include)
#undef closedir

int closedir(DIR *directory) {
  if (directory) return CloseStream(directory);
  errno = EINVAL;
  return -1;
}
