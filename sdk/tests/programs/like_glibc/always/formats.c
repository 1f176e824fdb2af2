#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <wchar.h>

#pragma GCC diagnostic ignored "-Wformat"
#pragma GCC diagnostic ignored "-Wformat-extra-args"

// NOLINTBEGIN(bugprone-unchecked-string-to-number-conversion)
static void ScanNumbers(void) {
  unsigned long long big[2] = {0};
  double real = 0;
  char *rest = NULL;
  printf("%d ", sscanf("5000000000 6000000000", "%Lu %qu", &big[0], &big[1]));
  printf("%Lu %qu %Zu %Id %llf %#b 50%! %hs\n", big[0], big[1], sizeof(int), 7, 1.5L, 5, "narrow");
  printf("%d ", sscanf("100ergs", "%lf%ms", &real, &rest));
  printf("%g %s\n", real, rest);
  free(rest);
  int n[11] = {0};
  sscanf("1 2", "%11$d %1$d", n, n + 1, n + 2, n + 3, n + 4, n + 5, n + 6, n + 7, n + 8, n + 9,
         n + 10);
  printf("%11$d %1$*10$d|\n", n[0], 0, 0, 0, 0, 0, 0, 0, 0, -4, n[10]);
}
// NOLINTEND(bugprone-unchecked-string-to-number-conversion)

static void UseWideStringsWithoutLocale(void) {
  wchar_t text[16];
  wchar_t word[16];
  printf("%d ", swprintf(text, 16, L"\u65e5%ls %d", L"\u672c", 42));
  printf("%d ", swscanf(text, L"\u65e5%ls", word));
  printf("%x %x\n", (unsigned)text[0], (unsigned)word[0]);
}

static void ShowTime(const char *text, const char *format) {
  struct tm time = {0};
  const char *const rest = strptime(text, format, &time);
  char shown[100];
  strftime(shown, sizeof shown, "%a %j %F %T %k|%-l%P|%^b|%5d|%_4m|%Q", &time);
  printf("%s %ld '%s'\n", shown, time.tm_gmtoff, rest ? rest : "no match");
}

static void PadLongYear(void) {
  char shown[100];
  strftime(shown, sizeof shown, "%_1F|%_14F", &(struct tm){.tm_year = 12345 - 1900, .tm_mday = 1});
  puts(shown);
}

static void ScanFewerCharactersThanBytes(void) {
  setlocale(LC_ALL, "C.UTF-8");
  wchar_t text[2] = {0};
  const int count = sscanf("é", "%2lc", text);
  printf("%d %d\n", count, (int)text[0]);
}

int main(void) {
  ScanNumbers();
  UseWideStringsWithoutLocale();
  ShowTime("Sun, 06 Nov 1994 08:49:37 GMT", "%a, %d %b %Y %T %Z");
  ShowTime("2024-02-29T01:02:03+05:30", "%FT%T%z");
  ShowTime("2024-12-31T23:59:60Z", "%Y-%m-%dT%H:%M:%S%z");
  ShowTime("1700000000", "%s");
  ShowTime("2023 100", "%Y %j");
  ShowTime("2023 10 7", "%Y %U %u");
  ShowTime("PM 3 Mar  5 24", "%p %l %b %e %y");
  ShowTime("PM 3", "%p %H");
  ShowTime("1/2/2003 930", "%-m/%-d/%Y %H%M");
  // NOLINTNEXTLINE(bugprone-unsafe-functions)
  printf("%s", asctime(&(struct tm){.tm_year = 20000, .tm_wday = 9}));
  PadLongYear();
  ScanFewerCharactersThanBytes();
}
