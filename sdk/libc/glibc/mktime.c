#define _GNU_SOURCE
#include <src/time/time_impl.h>

time_t mktime(struct tm *time) {
  const long long local = __tm_to_secs(time);
  int is_summer;
  long offset;
  long other;
  const char *name;
  __secs_to_zone(local, 1, &is_summer, &offset, &other, &name);
  if (time->tm_isdst < 0) {
    // A time that the clocks skip is read with the offset from before the change.
    __secs_to_zone(local - offset, 0, &is_summer, &other, NULL, &name);
    if (other < offset) offset = other;
  } else if ((time->tm_isdst > 0) != is_summer) {
    // Where there is no such time, it differs by an hour.
    offset = other != offset ? other : is_summer ? offset - 3600 : offset + 3600;
  }
  const time_t seconds = local - offset;
  struct tm parts;
  if (!__localtime_r(&seconds, &parts)) return -1;
  *time = parts;
  return seconds;
}
