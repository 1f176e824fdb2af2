#define _GNU_SOURCE
#include <string.h>

#include "error_text.h"

#define strerror(number) __error_text(number, (char[kErrorTextSize]){0})
static int Copy(int number, char *buffer, size_t size);
#define strerror_r Copy
#include <src/string/strerror_r.c>  // NOLINT(bugprone-suspicious-include)
#undef strerror_r

int strerror_r(int number, char *buffer, size_t size) {
  const int error = Copy(number, buffer, size);
  return strerrorname_np(number) ? error : EINVAL;
}
