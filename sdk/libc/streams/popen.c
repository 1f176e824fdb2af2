// POSIX makes the stream byte-oriented.
#include <stdio_impl.h>

static __typeof(popen) Open;
#define popen Open
#include <src/stdio/popen.c>  // NOLINT(bugprone-suspicious-include)
#undef popen

FILE *popen(const char *command, const char *mode) {
  FILE *const file = Open(command, mode);
  if (file) file->mode = -1;
  return file;
}
