#include <stdio_impl.h>
#include <wchar.h>

typedef FILE *Source;
static int Read(Source *file) { return (int)getwc(*file); }

#include "wide.inc"

int vfwscanf(FILE *restrict file, const wchar_t *restrict format, va_list list) {
  FLOCK(file);
  fwide(file, 1);
  Input input = {.source = file};
  const int count = Scan(&input, format, list);
  if (input.has_next) ungetwc(input.next, file);
  FUNLOCK(file);
  return count;
}

weak_alias(vfwscanf, __isoc99_vfwscanf);
