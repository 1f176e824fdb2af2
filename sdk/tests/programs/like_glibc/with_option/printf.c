#include <errno.h>
#include <float.h>
#include <math.h>
#include <stdarg.h>
#include <wchar.h>

#include "../choices.h"

static void Show(const char *format, ...) {
  char text[2000];
  wchar_t wide_format[64];
  wchar_t wide[2000];
  va_list list;
  va_start(list, format);
  errno = ETIMEDOUT;
  const int size = vsnprintf(text, sizeof text, format, list);
  va_end(list);
  mbstowcs(wide_format, format, 64);
  va_start(list, format);
  errno = ETIMEDOUT;
  const int wide_size = vswprintf(wide, 2000, wide_format, list);
  va_end(list);
  printf("%s: %d %s %d %ls\n", format, size, text, wide_size, wide_size < 0 ? L"" : wide);
}

int main(void) {
  const long long integers[] = {0, 1, -1, 255, 70000, INT32_MIN, INT64_MIN, 1234567890123};
  const double reals[] = {0,    -0.0,    1.5,    0.1,         -1e21,           2.5,
                          1e-5, DBL_MIN, 5e-324, DBL_MIN / 3, -DBL_MIN * .999, INFINITY,
                          NAN};
  for (int round = 0; round < ROUNDS; ++round) {
    char format[64] = "<%";
    for (int i = Below(3); i > 0; --i) AddOneOf(format, "-|+| |#|0|'|I");
    AddOneOf(format, "|||1|7|30");
    AddOneOf(format, "|||.|.0|.1|.3|.20");
    const int kind = Below(8);
    const char *const kEndings[] = {"d>|hhi>|hu>|x>|hhX>|o>|b>|hB>",
                                    "Ld>|qi>|llu>|jx>|Lo>|llb>",
                                    "f>|e>|G>|a>|A>|lg>",
                                    "s>|hs>",
                                    "ls>|S>",
                                    "c>|lc>|C>",
                                    "p>",
                                    "m>|%>|y>|!>|l~>"};
    AddOneOf(format, kEndings[kind]);
    if (kind == 0) Show(format, (int)integers[Below(8)]);
    if (kind == 1) Show(format, integers[Below(8)]);
    if (kind == 2) Show(format, reals[Below(13)]);
    if (kind == 3) Show(format, Below(2) ? "text" : NULL);
    if (kind == 4) Show(format, Below(2) ? L"wide" : NULL);
    if (kind == 5) Show(format, 'x');
    if (kind == 6) Show(format, Below(2) ? (void *)0x1234 : NULL);
    if (kind == 7) Show(format);
  }
}
