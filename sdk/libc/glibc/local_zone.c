#define _GNU_SOURCE
#include "../calendar/local_zone.h"

const char *__zone_name_of(const struct tm *time) {
  if (time->tm_zone && *time->tm_zone != '\0') return time->tm_zone;
  if (time->tm_isdst < 0) return "";
  tzset();
  return time->tm_isdst < 2 ? tzname[time->tm_isdst] : "?";
}

time_t __seconds_of(const struct tm *time) {
  struct tm copy = *time;
  return mktime(&copy);
}
