#include <time.h>

#include "../choices.h"

static void Show(const struct tm *time) {
  printf(" %d-%d-%d %d:%d:%d weekday %d day %d summer %d offset %ld\n", time->tm_year, time->tm_mon,
         time->tm_mday, time->tm_hour, time->tm_min, time->tm_sec, time->tm_wday, time->tm_yday,
         time->tm_isdst, time->tm_gmtoff);
}

static struct tm AnyTime(void) {
  const long long scale = Below(4) == 0 ? 200 : 1;
  const time_t seconds = (int32_t)Random() * scale;
  struct tm time;
  return scale > 1 || seconds < 0 || Below(2) ? *gmtime_r(&seconds, &time)
                                              : *localtime_r(&seconds, &time);
}

static void Write(void) {
  char format[64] = "%";
  AddOneOf(format, "||||_|-|0|^|#|^_");
  AddOneOf(format, "||||1|3|12");
  strncat(format, &"aAbBcCdDeFgGhHIjklmMnpPrRsStTuUVwWxXyYZ%Q"[Below(41)], 1);
  if (Below(20) == 0 || strchr(format, 's'))
    strcpy(format, Below(2) ? "%z %_z %-z %s %15s" : "%Ey %Od %EY %");
  const struct tm time = AnyTime();
  char text[100];
  const size_t size = strftime(text, sizeof text, format, &time);
  printf("%s: %zu '%s' of", format, size, size > 0 ? text : "");
  Show(&time);
}

static void Read(void) {
  char format[64] = "";
  AddOneOf(
      format,
      "%F %T|%a, %d %b %Y %T %Z|%D %r|%c|%Y %j|%Y %U %a|%Y %W %u|%s|%C%y%m%d|%p %I|%l %k|%b %e|"
      "%H%M %z|%V %g|%Od|%-m/%-d|%Y|%I|%H %p|%A|%j|%x %X|%R%n%t%%|%y %C|%B %Y %w");
  const struct tm source = AnyTime();
  char text[100];
  const size_t size = strftime(text, sizeof text, format, &source);
  if (Below(3) == 0) text[Below((int)size)] = "0459 :Z"[Below(7)];
  struct tm time = {.tm_mday = 1, .tm_year = 70, .tm_isdst = -1};
  const char *const end = strptime(text, format, &time);
  // glibc reads beyond its tables for days outside the year.
  if (end && (time.tm_yday < 0 || time.tm_yday > 364)) return;
  printf("%s of '%s': '%s'", format, text, end ? end : "no match");
  Show(end ? &time : &source);
}

int main(void) {
  setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
  for (int round = 0; round < ROUNDS; ++round) {
    Write();
    Read();
  }
  for (int i = 0; i < 18; ++i) {
    if (i == 9) setenv("TZ", "JST-9", 1);
    struct tm time = {0, 30, 1 + i % 3, 31, 2, 124, .tm_isdst = i / 3 % 3 - 1};
    const long long seconds = mktime(&time);
    printf("%lld %s %s", seconds, tzname[0], tzname[1]);
    Show(&time);
  }
}
