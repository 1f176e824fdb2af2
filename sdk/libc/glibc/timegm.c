#define _GNU_SOURCE
#include <src/time/time_impl.h>

time_t timegm(struct tm *time) {
  const time_t seconds = __tm_to_secs(time);
  return __gmtime_r(&seconds, time) ? seconds : -1;
}
