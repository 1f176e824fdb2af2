// Prints what regcomp and regexec return, for given and for random patterns.
#ifndef BACKTAB_TESTS_LIKE_GLIBC_REGEX_REPORT_H_
#define BACKTAB_TESTS_LIKE_GLIBC_REGEX_REPORT_H_

#include <regex.h>
#include <stdio.h>
#include <string.h>

enum { kBasic = 0, kExtended = REG_EXTENDED, kMaxGroups = 10 };

static void ReportFirst(size_t count, int flags, const char *pattern, const char *subject) {
  printf("%d /%.60s/ '%.60s':", flags, pattern, subject);
  regex_t compiled;
  int status = regcomp(&compiled, pattern, flags);
  if (status == 0) {
    regmatch_t groups[kMaxGroups];
    status = regexec(&compiled, subject, count, groups, 0);
    for (size_t i = 0; status == 0 && i < count && i <= compiled.re_nsub; ++i)
      printf(" %d..%d", (int)groups[i].rm_so, (int)groups[i].rm_eo);
    regfree(&compiled);
  }
  printf(" status %d\n", status);
}

static void Report(int flags, const char *pattern, const char *subject) {
  ReportFirst(kMaxGroups, flags, pattern, subject);
}

static unsigned Random(unsigned limit) {
  static unsigned state = 1;
  state = state * 1103515245 + 12345;
  return (state >> 16) % limit;
}

static char *Append(char *end, const char *text) { return stpcpy(end, text); }

// No alternative can be empty, because glibc is inconsistent about empty iterations.
static char *AppendPattern(char *end, int depth) {
  static const char *const kAtoms[] = {"a", "b", "c", ".", "[ab]", "[^a]", "\\w"};
  static const char *const kRepetitions[] = {"",     "",  "+", "{2}",  "{1,3}",
                                             "{2,}", "*", "?", "{0,2}"};
  for (unsigned i = 0, count = 1 + Random(3); i < count; ++i) {
    if (depth > 0 && Random(3) == 0) {
      end = Append(AppendPattern(Append(end, "("), depth - 1), ")");
    } else {
      end = Append(end, kAtoms[Random(7)]);
    }
    end = Append(end, kRepetitions[Random(i == 0 ? 6 : 9)]);
  }
  return Random(4) == 0 ? AppendPattern(Append(end, "|"), 0) : end;
}

static void ReportRandom(size_t group_count) {
  for (int i = 0; i < 2000; ++i) {
    char pattern[4096], subject[32] = {0};
    AppendPattern(pattern, 2);
    for (unsigned j = 0, length = Random(sizeof subject); j < length; ++j) {
      subject[j] = (char)(j > 0 && Random(2) ? subject[j - 1] : "abc "[Random(4)]);
    }
    ReportFirst(group_count, kExtended, pattern, subject);
  }
}

#endif  // BACKTAB_TESTS_LIKE_GLIBC_REGEX_REPORT_H_
