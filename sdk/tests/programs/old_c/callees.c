// The functions that the other files declare wrongly, or not at all.
#include <stdarg.h>
#include <stdio.h>

struct Pair {
  int first, second;
};

int report(const char *format, ...) {
  va_list list;
  va_start(list, format);
  const int length = vprintf(format, list);
  va_end(list);
  return length;
}

struct Pair swapped(double unused, ...) {
  va_list list;
  va_start(list, unused);
  const struct Pair pair = va_arg(list, struct Pair);
  va_end(list);
  return (struct Pair){pair.second, pair.first};
}

void one(const char *format, int a) { printf(format, a); }
void three(const char *format, int a, double b, long long c) { printf(format, a, b, c); }
