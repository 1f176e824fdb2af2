#include <stdio_impl.h>

#include "../behavior/behavior.h"

static __typeof(setvbuf) SetBuffer;
#define setvbuf SetBuffer
#include <src/stdio/setvbuf.c>  // NOLINT(bugprone-suspicious-include)
#undef setvbuf

int setvbuf(FILE *restrict file, char *restrict buffer, int mode, size_t size) {
  FLOCK(file);
  // As in glibc, the stream may have been used already.
  if (file->wpos != file->wbase) file->write(file, NULL, 0);
  file->wpos = file->wbase = file->wend = NULL;
  // musl's standard error has no buffer of its own, and would stay unbuffered.
  static char for_errors[BUFSIZ + UNGET];
  if (__glibc_behavior && !buffer && (file->flags & F_PERM) && file->fd == 2) {
    buffer = for_errors;
    size = sizeof for_errors;
  }
  const int result = SetBuffer(file, buffer, mode, size);
  FUNLOCK(file);
  return result;
}
