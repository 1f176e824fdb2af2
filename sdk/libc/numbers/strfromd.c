#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

weak int strfromd(char *restrict text, size_t size, const char *restrict format, double value) {
  return snprintf(text, size, format, value);
}

weak int strfromf(char *restrict text, size_t size, const char *restrict format, float value) {
  return snprintf(text, size, format, value);
}

// The format has at most a precision between the percent sign and its letter.
weak int strfroml(char *restrict text, size_t size, const char *restrict format,
                  long double value) {
  const int precision = format[1] == '.' ? (int)strtol(format + 2, NULL, 10) : -1;
  return snprintf(text, size, (char[]){'%', '.', '*', 'L', format[strlen(format) - 1], '\0'},
                  precision, value);
}
