// A file gets a question mark for a character that its encoding lacks.
#include <stdio_impl.h>
#include <stdlib.h>

static int Encode(char *bytes, wchar_t character, const FILE *file) {
  const int size = wctomb(bytes, character);
  return size < 0 && file->fd >= 0 ? wctomb(bytes, L'?') : size;
}

// `f` is musl's name for the stream.
#define wctomb(bytes, character) Encode(bytes, character, f)
#include <src/stdio/fputwc.c>  // NOLINT(bugprone-suspicious-include)
