#include <string.h>

#include "fields.h"

const char *__describe_errno(int number, bool is_alternate, char *buffer) {
  (void)is_alternate;
  (void)buffer;
  return strerror(number);
}
