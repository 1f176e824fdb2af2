#include <stdio_impl.h>

#include "../behavior/behavior.h"

static __typeof(open_memstream) Open;
#define open_memstream Open
#include <src/stdio/open_memstream.c>  // NOLINT(bugprone-suspicious-include)
#undef open_memstream

// In glibc the size follows the position. musl sets it only in a write.
static off_t Seek(FILE *file, off_t offset, int whence) {
  const off_t position = ms_seek(file, offset, whence);
  const struct cookie *const memory = file->cookie;
  *memory->sizep = memory->pos < memory->len ? memory->pos : memory->len;
  return position;
}

static int Close(FILE *file) {
  const struct cookie *const memory = file->cookie;
  if (memory->pos < memory->len) memory->buf[memory->pos] = '\0';
  return 0;
}

FILE *open_memstream(char **text, size_t *size) {
  FILE *const file = Open(text, size);
  if (file && __glibc_behavior) {
    file->seek = Seek;
    file->close = Close;
  }
  return file;
}
