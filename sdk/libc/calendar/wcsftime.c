#include <wchar.h>

typedef wchar_t Char;
#include "time_format.inc"

size_t wcsftime(wchar_t *restrict text, size_t capacity, const wchar_t *restrict format,
                const struct tm *restrict time) {
  return FormatTime(text, capacity, format, time);
}

weak size_t wcsftime_l(wchar_t *restrict text, size_t capacity, const wchar_t *restrict format,
                       const struct tm *restrict time, locale_t locale) {
  (void)locale;
  return FormatTime(text, capacity, format, time);
}
