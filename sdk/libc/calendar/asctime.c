#include "asctime_text.h"

char *asctime(const struct tm *time) {
  static char text[80];
  return WriteTime(time, text, sizeof text);
}
