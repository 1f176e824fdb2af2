// The Gregorian calendar. Years count from 0 and months from January, and any year is valid.
#ifndef BACKTAB_LIBC_CALENDAR_DATES_H_
#define BACKTAB_LIBC_CALENDAR_DATES_H_

#include <stdbool.h>

static inline int Modulo(long long number, int divisor) {
  return (int)((number % divisor + divisor) % divisor);
}

static inline bool IsLeap(long long year) {
  return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
}

// `month` may be 12.
static inline int DaysBefore(long long year, int month) {
  return (367 * month + 5) / 12 - (month < 2 ? 0 : 2 - IsLeap(year));
}

// 0 is Sunday. The calendar repeats after 400 years.
static inline int WeekdayOf(long long year, long long day_of_year) {
  const int past = Modulo(year - 1, 400);
  return Modulo(1 + past + past / 4 - past / 100 + day_of_year, 7);
}

#endif  // BACKTAB_LIBC_CALENDAR_DATES_H_
