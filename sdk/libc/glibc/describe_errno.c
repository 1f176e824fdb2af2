// %#m prints the name of errno's value.
#define _GNU_SOURCE
#include <string.h>

#include "../printf/fields.h"
#include "error_text.h"

const char *__describe_errno(int number, bool is_alternate, char *buffer) {
  if (!is_alternate) return __error_text(number, buffer);
  const char *const name = strerrorname_np(number);
  if (name) return name;
  sprintf(buffer, "%d", number);
  return buffer;
}
