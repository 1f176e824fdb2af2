// scanf takes the fast path of decimal.h for a number that ends within the stream's buffer.
#include <stdio_impl.h>

#include "decimal.h"
#include "floatscan.h"

static long double ScanFloat(FILE *file, int precision, int accepts_prefix) {
  // musl passes any length modifier on as the precision, and relies on __floatscan to refuse it.
  if (precision != kFloat && precision != kDouble)
    return __floatscan(file, precision, accepts_prefix);
  // The buffer of sscanf is the string itself, which has at least a terminator at the cookie.
  const char *const limit = (char *)file->shend + (file->shend == file->cookie);
  double value;
  const char *const end = __parse_decimal((char *)file->rpos, limit, precision == kFloat, &value);
  if (!end) return __floatscan(file, precision, accepts_prefix);
  file->rpos = (unsigned char *)end;
  return value;
}

#define __floatscan ScanFloat
#include <src/stdio/vfscanf.c>  // NOLINT(bugprone-suspicious-include)
