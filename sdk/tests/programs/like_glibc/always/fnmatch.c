// Prints which texts each pattern matches.
#include <fnmatch.h>
#include <locale.h>
#include <stdio.h>
#include <string.h>

static void Show(const char *pattern, int flags) {
  static const char *const texts[] = {"",    "a",    "B",    "-",   "]",   "[",   "\\",    ".a",
                                      "a/b", "a/.b", "abab", "a.c", "[/b", "a/[", "a\xff", "\xff"};
  printf("%s %d ", pattern, flags);
  for (size_t i = 0; i < sizeof texts / sizeof *texts; ++i) {
    printf("%d", fnmatch(pattern, texts[i], flags));
  }
  puts("");
}

int main(void) {
  static const char *const plain[] = {"*",       "?",           "a*",    "*/*",       "\\.a",
                                      "[\\]]",   "[\\\\-a]",    "[!]a]", "[[.a.]-c]", "[[.-.]]",
                                      "[[=a=]]", "[[:alpha:]]", "[/b",   "a/[[:d-d]", "a[/]b",
                                      "[a-c]",   "*\xff",       "a"};
  static const char *const groups[] = {"+(ab)",    "*(a|b)",   "?(a)",     "@(a|B)", "!(*.c)",
                                       "a@(/|.)?", "+(a*(b))", "*([]a[])", "@(a",    "!(a)b"};
  static const int flags[] = {0, FNM_PATHNAME | FNM_PERIOD, FNM_LEADING_DIR, FNM_CASEFOLD,
                              FNM_NOESCAPE};
  for (int pass = 0; pass < 2; ++pass) {
    for (size_t i = 0; i < sizeof plain / sizeof *plain; ++i) {
      for (size_t j = 0; j < sizeof flags / sizeof *flags; ++j) Show(plain[i], flags[j]);
    }
    for (size_t i = 0; i < sizeof groups / sizeof *groups; ++i) Show(groups[i], FNM_EXTMATCH);
    printf("%d %d\n", fnmatch("?", "é", 0), fnmatch("É", "é", FNM_CASEFOLD));
    setlocale(LC_ALL, "C.UTF-8");
  }

  // A class cannot end a range, so its bracket does not close the set.
  printf("%d %d\n", fnmatch("[[:alnum:]_-[:space:]]", "a", 0),
         fnmatch("[[:alnum:]_-[:space:]]", "a]", 0));

  // Backtracking over every star would not end.
  static char text[2000];
  memset(text, 'a', sizeof text - 1);
  printf("%d\n", fnmatch("*a*a*a*a*a*a*a*a*a*a*a*a*b", text, 0));

  // This has enough failures of groups for them to be remembered.
  char optional[4 * 12 + 2] = "";
  for (int i = 0; i < 12; ++i) strcat(optional, "?(a)");
  printf("%d\n", fnmatch(strcat(optional, "b"), "aaaaaaaab", FNM_EXTMATCH));
}
