// As in glibc, a write may follow a read without a seek. musl would write behind what it has read
// ahead.
#include <errno.h>
#include <stdio_impl.h>

static int BeginWriting(FILE *file);
#define __towrite BeginWriting
#include <src/stdio/__towrite.c>  // NOLINT(bugprone-suspicious-include)
#undef __towrite

int __towrite(FILE *file) {
  if (file->flags & F_NOWR) {
    errno = EBADF;
  } else if (file->rpos != file->rend) {
    const int error = errno;
    file->seek(file, file->rpos - file->rend, SEEK_CUR);
    errno = error;
  }
  return BeginWriting(file);
}
