// A write beyond the end of the buffer fails with ENOSPC. musl would drop it without an error.
#include <stdio_impl.h>

static __typeof(fmemopen) Open;
#define fmemopen Open
#include <src/stdio/fmemopen.c>  // NOLINT(bugprone-suspicious-include)
#undef fmemopen

static size_t Write(FILE *file, const unsigned char *bytes, size_t size) {
  const struct cookie *const memory = file->cookie;
  const size_t room = memory->size - (memory->mode == 'a' ? memory->len : memory->pos);
  const size_t buffered = file->wpos - file->wbase;
  const size_t written = mwrite(file, bytes, size);
  if (buffered > room || size > room - buffered) {
    file->wpos = file->wbase = file->wend = NULL;
    file->flags |= F_ERR;
    errno = ENOSPC;
  }
  return written;
}

FILE *fmemopen(void *restrict buffer, size_t size, const char *restrict mode) {
  FILE *const file = Open(buffer, size, mode);
  if (file) file->write = Write;
  return file;
}
