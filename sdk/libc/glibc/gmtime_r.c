#define _GNU_SOURCE
#include <errno.h>
#include <src/time/time_impl.h>

struct tm *__gmtime_r(const time_t *restrict seconds, struct tm *restrict time) {
  struct tm parts = {.tm_zone = "GMT"};
  if (__secs_to_tm(*seconds, &parts) < 0) {
    errno = EOVERFLOW;
    return NULL;
  }
  *time = parts;
  return time;
}

weak_alias(__gmtime_r, gmtime_r);
