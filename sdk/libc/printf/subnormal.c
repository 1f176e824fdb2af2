#include "number_parts.h"

int __put_subnormal(FILE *file, const Field *field, long double value) {
  (void)file;
  (void)field;
  (void)value;
  return 0;
}
