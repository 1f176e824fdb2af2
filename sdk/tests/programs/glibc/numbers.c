// strtod, strtof and scanf: the bits, the end and ERANGE.
#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "random.h"

static char text[3 << 20];

static void PrintValue(double value) {
  unsigned long long bits;
  memcpy(&bits, &value, sizeof bits);
  printf(" %llx", bits);
}

static void Convert(const char *number) {
  // A checked build sees any read beyond this copy.
  char *const copy = strdup(number);
  printf("%.900s:", copy);
  for (int is_float = 0; is_float < 2; ++is_float) {
    char *end;
    errno = 0;
    const double value = is_float ? strtof(copy, &end) : strtod(copy, &end);
    printf(" | %td %d", end - copy, errno == ERANGE);
    PrintValue(value);
  }
  puts("");
  free(copy);
}

static char *AppendRandom(char *to, const char *letters, int count) {
  while (count-- > 0) *to++ = letters[Below((int)strlen(letters))];
  *to = 0;
  return to;
}

static char *AppendNumber(char *to, const char *digits, int most_digits) {
  to = AppendRandom(to, digits, 1 + Below(most_digits));
  return Below(4) ? AppendRandom(stpcpy(to, "."), digits, Below(most_digits)) : to;
}

// Numbers at and around the middle between two neighbors, which a long double holds exactly.
static void ConvertTie(long double low, long double high) {
  if (!isfinite(low) || !isfinite(high)) return;
  sprintf(text, "%.*Le", Below(8) ? Below(30) : 800, (low + high) / 2);
  Convert(text);
}

static void ConvertRandom(void) {
  const char *const digits = Below(3) ? "0123456789" : "00000599";
  char *end = AppendRandom(text, "+-\t", Below(2));
  end = AppendNumber(end, digits, Below(2) ? 8 : 25);
  Convert(text);
  sprintf(end, "e%d", Below(2) ? Below(700) - 360 : Below(110) - 60);
  Convert(text);
  end = AppendNumber(stpcpy(text, "0x"), "0123456789abcDEF", 3);
  sprintf(end, "p%d", Below(2200) - 1100);
  Convert(text);
  AppendRandom(text, "00159..eE+-xp :", Below(9));
  Convert(text);
  const uint64_t high = Random(), low = Random();
  const double wide = ldexp((double)(high << 32 | low), Below(2100) - 1140);
  ConvertTie(wide, nextafter(wide, INFINITY));
  const float narrow = ldexpf((float)high, Below(280) - 182);
  ConvertTie(narrow, nextafterf(narrow, INFINITY));
}

static void ConvertLong(const char *prefix, char digit, size_t count, const char *suffix) {
  char *const digits = stpcpy(text, prefix);
  memset(digits, digit, count);
  stpcpy(digits + count, suffix);
  Convert(text);
}

// NOLINTBEGIN(bugprone-unchecked-string-to-number-conversion)
// The numbers straddle the ends of buffers and of fields.
static void Scan(void) {
  char *end = text;
  for (int i = 0; i < 500; ++i) {
    end = AppendNumber(stpcpy(end, " -"), "0123456789", 12);
    if (Below(2)) end += sprintf(end, "e%d", Below(40) - 20);
  }
  FILE *const file = fmemopen(text, end - text, "r");
  double wide;
  float narrow;
  while (fscanf(file, "%lf%f", &wide, &narrow) == 2) {
    PrintValue(wide);
    PrintValue(narrow);
    printf(" %ld\n", ftell(file));
  }
  fclose(file);
  for (int spaces = 240; spaces < 270; ++spaces) {
    int used = 0;
    sprintf(text, "%*s1.2345.678e1", spaces, "");
    const int count = sscanf(text, "%4f%lf%n", &narrow, &wide, &used);
    printf("%d %d %g %g\n", count, used, narrow, wide);
  }
  // Only glibc knows this modifier. A conversion that counts must have stored its value.
  long double widest = 0;
  stpcpy(text, "%llf");
  const int count = sscanf("1.5", text, &widest);
  printf("%d\n", count == (widest == 1.5));
}
// NOLINTEND(bugprone-unchecked-string-to-number-conversion)

int main(int argc, char **argv) {
  if (argc != 3) return 2;
  char corners[] =
      "1é -0 0e999999999999 1e99999999999999999999999 1e-4294967296 inf -Infinity infinit nan nan( "
      "1e23 9007199254740993 18446744073709551615 18446744073709551616 16777217 16777217.0 "
      "1.7976931348623158e308 1.7976931348623159e308 2.2250738585072011e-308 "
      "2.2250738585072014e-308 2.4703282292062327e-324 2.4703282292062328e-324 3.4028235677e38 "
      "3.4028235678e38 7.038531e-26 0x1p1024 0x1p-1074 0x1.8p-1074 0x1.00000000000008001p0";
  for (char *each = strtok(corners, " "); each; each = strtok(NULL, " ")) Convert(each);
  for (long rounds = Seed(argv); rounds > 0; --rounds) ConvertRandom();
  ConvertLong("9007199254740993.", '0', 100000, "1");
  ConvertLong("0.", '0', 100000, "1e100000");
  ConvertLong("", '7', 1100000, "e-1100000");
  ConvertLong("1e", '0', 100000, "5");
  Scan();
  // This would take hours if each call read the rest of the text.
  for (size_t i = 0; i + 2 < sizeof text; ++i) text[i] = "-1"[i % 2];
  double sum = 0;
  for (char *at = text; *at;) sum += strtod(at, &at);
  printf("%.0f\n", sum);
}
