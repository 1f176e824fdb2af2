#define _GNU_SOURCE
#include "local_zone.h"

#include <src/time/time_impl.h>

const char *__zone_name_of(const struct tm *time) {
  return time->tm_zone && time->tm_isdst >= 0 ? time->tm_zone : "";
}

time_t __seconds_of(const struct tm *time) { return __tm_to_secs(time) - time->tm_gmtoff; }
