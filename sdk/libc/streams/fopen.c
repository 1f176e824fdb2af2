// As in glibc, ftell tells the size of a file that has just been opened for appending.
#include <stdio_impl.h>

static __typeof(fopen) Open;
#define fopen Open
#include <src/stdio/fopen.c>  // NOLINT(bugprone-suspicious-include)
#undef fopen

FILE *fopen(const char *restrict path, const char *restrict mode) {
  FILE *const file = Open(path, mode);
  if (file && (file->flags & F_APP) && (file->flags & F_NORD)) {
    const int error = errno;
    file->seek(file, 0, SEEK_END);
    errno = error;
  }
  return file;
}
