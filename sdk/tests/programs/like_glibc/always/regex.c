// Regular expressions that mean the same with and without -fglibc-behavior.
#include <limits.h>
#include <locale.h>
#include <unistd.h>

#include "../regex_report.h"

static void BackReferences(void) {
  Report(kExtended, "(a|b)\\1", "abba");
  Report(kExtended, "()x\\1", "x");
  Report(kExtended, "(a)?b\\1", "b");
  Report(kExtended, "^(.?)(.?)(.?).?\\3\\2\\1$", "civic");
  Report(kExtended, "\\<(\\w+) \\1\\>", "is this this it");
  Report(kExtended | REG_ICASE, "(ab)\\1", "abAB");
  Report(kBasic, "\\(x\\)\\?b\\1", "b");
  Report(kBasic, "\\(aa\\)\\?c\\1", "ac");
  Report(kBasic, "\\(a\\1\\)", "a");
  Report(kBasic, "\\(b*\\|ac\\)\\(c*\\)\\2.*", "aca");
  Report(kBasic, "a\\(\\(b\\)*\\2\\)*d", "abbbd");
  Report(kBasic, "\\(ab*\\)[ab]*\\1", "ababaaa");
  // For the group, glibc reports 0..0, which is not the last iteration.
  ReportFirst(1, kBasic, "\\(a*\\)*b\\1", "ab");
  Report(kBasic, "\\([ab]\\).*\\1", "-ab-b-a--b");
  Report(kBasic, "\\(a*\\)*b\\1", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa");
}

static void Groups(void) {
  Report(kExtended, "(a|ab)(c|bcd)(d*)", "abcd");
  Report(kExtended, "(d*|a)(ab|a)*(c|.+)", "abcdd");
  Report(kExtended, "a((c?|b?)(ba)*a?)", "baba");
}

static void Anchors(void) {
  const char *const patterns[] = {"^b$", "\\b", "\\B", "\\<b", "a\\>", "$|x", "\\W\\b"};
  const char *const subjects[] = {"", " ", "a\nb\na", "ab a", " b"};
  for (size_t i = 0; i < sizeof patterns / sizeof *patterns; ++i) {
    for (size_t j = 0; j < sizeof subjects / sizeof *subjects; ++j) {
      Report(kExtended | (strchr(patterns[i], 'W') ? 0 : REG_NEWLINE), patterns[i], subjects[j]);
    }
  }
}

static void Syntax(void) {
  const char *const extended[] = {
      "[[.-.]-0]", "[[=a=]b]+", "[[.].]]", "a{,2}", "a{",       "a{1,",    "a{}",      "a{2,1}",
      "a{1,2,3}",  "a{32768}",  "[a",      "[a-",   "[[:alpha", "[[:x:]]", "[[.ab.]]", "[b-a]",
      "[a-c-e]",   "[a-[=c=]]", "(a",      "a)",    "*a",       "a\\"};
  for (size_t i = 0; i < sizeof extended / sizeof *extended; ++i)
    Report(kExtended, extended[i], "aaab.])");
  const char *const basic[] = {"a\\+", "\\+",     "ab\\?", "x\\|b", "*",         "^*",
                               "a^",   "\\{1\\}", "a\\{1", "a\\)",  "\\(a\\)\\2"};
  for (size_t i = 0; i < sizeof basic / sizeof *basic; ++i) Report(kBasic, basic[i], "*aab+a^");
  Report(kBasic, "a\\<*", "a");
  Report(kBasic, "^\\?a", "ba");
  Report(kExtended | REG_ICASE, "[b-d]+[[:upper:]][^a]", "aBcDeAf");
}

static void LongSubjects(void) {
  static char subject[200000];
  memset(subject, 'a', sizeof subject - 1);
  Report(kExtended, "^a{1,1000}", subject);
  char largest[20];
  snprintf(largest, sizeof largest, "^a{%d}", RE_DUP_MAX);
  Report(kExtended, largest, subject);
  printf("%ld\n", sysconf(_SC_RE_DUP_MAX));
  Report(kExtended, "^(a{300})(a{2000})", subject);
  Report(kExtended, "^(a|aa)*b", subject);
  Report(kExtended, "^(aa)*(a*)$", subject);
}

static void Utf8(void) {
  setlocale(LC_ALL, "C.UTF-8");
  Report(kExtended, "(.)(.)\\2", "aéé");
  Report(kExtended, "(\\w+) (.*)", "größe €😀");
  Report(kExtended | REG_ICASE, "É[Ü]", "éü");
  const char *const patterns[] = {"z", "x.z", "x[^y]z", "x\xff", "(.*)$"};
  for (size_t i = 0; i < sizeof patterns / sizeof *patterns; ++i)
    Report(kExtended, patterns[i], "x\xffz");
}

int main(void) {
  BackReferences();
  Groups();
  Anchors();
  Syntax();
  LongSubjects();
  ReportRandom(1);
  Utf8();
}
