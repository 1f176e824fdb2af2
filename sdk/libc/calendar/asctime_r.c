#include "asctime_text.h"

char *__asctime_r(const struct tm *restrict time, char *restrict text) {
  return WriteTime(time, text, sizeof "Thu Jan  1 00:00:00 1970\n");
}

weak_alias(__asctime_r, asctime_r);
