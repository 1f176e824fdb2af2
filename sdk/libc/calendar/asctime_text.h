#ifndef BACKTAB_LIBC_CALENDAR_ASCTIME_TEXT_H_
#define BACKTAB_LIBC_CALENDAR_ASCTIME_TEXT_H_

#include <errno.h>
#include <langinfo.h>
#include <limits.h>
#include <locale_impl.h>
#include <stdio.h>
#include <time.h>

// As in glibc, a text that does not fit is an error. musl traps.
static inline char *WriteTime(const struct tm *time, char *text, int capacity) {
  const unsigned day = time->tm_wday;
  const unsigned month = time->tm_mon;
  if (time->tm_year <= INT_MAX - 1900 &&
      snprintf(text, capacity, "%s %s%3d %.2d:%.2d:%.2d %d\n",
               day < 7 ? __nl_langinfo_l(ABDAY_1 + day, C_LOCALE) : "???",
               month < 12 ? __nl_langinfo_l(ABMON_1 + month, C_LOCALE) : "???", time->tm_mday,
               time->tm_hour, time->tm_min, time->tm_sec, time->tm_year + 1900) < capacity) {
    return text;
  }
  errno = EOVERFLOW;
  return NULL;
}

#endif  // BACKTAB_LIBC_CALENDAR_ASCTIME_TEXT_H_
