typedef char Char;
#include "time_format.inc"

size_t strftime(char *restrict text, size_t capacity, const char *restrict format,
                const struct tm *restrict time) {
  return FormatTime(text, capacity, format, time);
}

weak size_t strftime_l(char *restrict text, size_t capacity, const char *restrict format,
                       const struct tm *restrict time, locale_t locale) {
  (void)locale;
  return FormatTime(text, capacity, format, time);
}
