// Results in which musl differs from glibc, and on which programs may rely.
#include <errno.h>
#include <locale.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#pragma GCC diagnostic ignored "-Wformat"

static struct tm Parsed(const char *text, const char *format) {
  struct tm time = {0};
  time.tm_isdst = strptime(text, format, &time) == NULL;
  return time;
}

// NOLINTBEGIN
int main(void) {
  const int option = getopt(3, (char *[]){"tool", "file", "-a", NULL}, "a");
  printf("getopt %d %d\n", option, optind);
  errno = ETIMEDOUT;
  printf("printf %p %.3s %a %#m\n", NULL, (char *)NULL, 5e-324);
  char text[64];
  long long number = 0;
  printf("scanf %d %d ", sscanf("abc", "%5c", text),
         sscanf("18446744073709551615", "%lld", &number));
  printf("%lld\n", number);

  struct tm time = *gmtime(&(time_t){0});
  time.tm_year = 987 - 1900;
  strftime(text, sizeof text, "%Z %Y", &time);
  printf("strftime %s ", text);
  strftime(text, sizeof text, "%Y", &(struct tm){.tm_year = 12345 - 1900});
  printf("%s ", text);
  time.tm_wday = 9;
  strftime(text, sizeof text, "%12F %a", &time);
  printf("%s ", text);
  setenv("TZ", "JST-9", 1);
  strftime(text, sizeof text, "%s", gmtime(&(time_t){0}));
  printf("%s\n", text);

  printf("strptime %d %d %d %d %d %d\n", Parsed("45", "%d").tm_isdst, Parsed("12", "%I").tm_hour,
         Parsed("3 PM", "%H %p").tm_hour, Parsed("-5", "%Y").tm_year + 1900,
         Parsed("12345-01-01", "%F").tm_year + 1900, !Parsed("(UTC)", "(%Z)").tm_isdst);
  volatile double infinity = -INFINITY;
  printf("rand %d, locale %s, isinf %d\n", rand(), setlocale(LC_ALL, "de_DE.UTF-8"),
         isinf(infinity));
}
// NOLINTEND
