#include <errno.h>
#include <stdio_impl.h>

static int BeginReading(FILE *file);
#define __toread BeginReading
#include <src/stdio/__toread.c>  // NOLINT(bugprone-suspicious-include)
#undef __toread

int __toread(FILE *file) {
  if (file->flags & F_NORD) errno = EBADF;
  return BeginReading(file);
}
