// musl's version leaves out what POSIX says about the fields that the text lacks.
#define _GNU_SOURCE
#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include "dates.h"

enum { kUnset = INT_MIN };

// The values of getdate_err.
enum { kNoSetting = 1, kCannotOpen, kNoStatus, kNotRegular, kCannotRead, kNoMatch = 7, kInvalid };

static int Match(const char *text, FILE *formats, struct tm *time) {
  char *format = NULL;
  size_t capacity = 0;
  const char *end = NULL;
  while (!(end && *end == '\0') && getline(&format, &capacity, formats) > 0) {
    *time = (struct tm){kUnset, kUnset, kUnset, kUnset, kUnset, kUnset, kUnset, .tm_isdst = -1};
    end = strptime(text, format, time);
    while (end && isspace((unsigned char)*end)) ++end;
  }
  free(format);
  return end && *end == '\0' ? 0 : ferror(formats) ? kCannotRead : kNoMatch;
}

// Chooses the first date from today on that fits. Returns whether the day is valid.
static bool CompleteDate(struct tm *time, const struct tm *now) {
  const bool has_day = time->tm_mday != kUnset;
  const bool has_month = time->tm_mon != kUnset;
  const bool has_year = time->tm_year != kUnset;
  if (!has_year)
    time->tm_year = now->tm_year + (has_month && !has_day && time->tm_mon < now->tm_mon);
  if (!has_month) time->tm_mon = now->tm_mon;
  const long long year = time->tm_year + 1900LL;
  const int before = DaysBefore(year, time->tm_mon);
  if (has_day) return time->tm_mday <= DaysBefore(year, time->tm_mon + 1) - before;
  time->tm_mday = has_month ? 1 : now->tm_mday;
  if (time->tm_wday != kUnset) {
    time->tm_mday += Modulo(time->tm_wday - WeekdayOf(year, before + time->tm_mday - 1), 7);
  } else if (!has_month && !has_year) {
    time->tm_mday += time->tm_hour < now->tm_hour;
  }
  return true;
}

static int Complete(struct tm *parts) {
  struct tm now;
  localtime_r(&(time_t){time(NULL)}, &now);
  const bool has_time =
      parts->tm_hour != kUnset || parts->tm_min != kUnset || parts->tm_sec != kUnset;
  if (parts->tm_hour == kUnset) parts->tm_hour = has_time ? 0 : now.tm_hour;
  if (parts->tm_min == kUnset) parts->tm_min = has_time ? 0 : now.tm_min;
  if (parts->tm_sec == kUnset) parts->tm_sec = has_time ? 0 : now.tm_sec;
  return CompleteDate(parts, &now) && mktime(parts) != -1 ? 0 : kInvalid;
}

static int ReadDate(const char *text, struct tm *time) {
  const char *const path = getenv("DATEMSK");
  if (!path || *path == '\0') return kNoSetting;
  struct stat status;
  if (stat(path, &status) != 0) return kNoStatus;
  if (!S_ISREG(status.st_mode)) return kNotRegular;
  FILE *const formats = fopen(path, "re");
  if (!formats) return kCannotOpen;
  while (isspace((unsigned char)*text)) ++text;
  const int error = Match(text, formats, time);
  fclose(formats);
  return error != 0 ? error : Complete(time);
}

weak_alias(ReadDate, getdate_r);

int getdate_err;

struct tm *getdate(const char *text) {
  static struct tm time;
  const int error = ReadDate(text, &time);
  if (error != 0) getdate_err = error;
  return error == 0 ? &time : NULL;
}
