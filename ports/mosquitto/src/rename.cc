// The broker saves by renaming a synced file over the old one, and leaves it to the system to store
// the new name. A tab can close at any time, so the link replaces rename by one that syncs the
// name.

#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include <cerrno>

extern "C" int __real_rename(const char* from, const char* to);

extern "C" int __wrap_rename(const char* from, const char* to) {
  if (__real_rename(from, to) != 0) return -1;
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s", to);
  const int directory = open(dirname(path), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (directory < 0) return -1;
  const int result = fsync(directory);
  const int error = errno;
  close(directory);
  errno = error;
  return result;
}
