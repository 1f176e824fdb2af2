// Results of wordexp, regexec and fnmatch without -fglibc-behavior. None needs a shell.
#include <fnmatch.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <wordexp.h>

static void Expand(const char *label, const char *input, int flags) {
  wordexp_t words = {0};
  printf("%s %d", label, wordexp(input, &words, flags));
  for (size_t i = 0; i < words.we_wordc; ++i) printf(" <%s>", words.we_wordv[i]);
  puts("");
  wordfree(&words);
}

static void Search(const char *label, const char *pattern, const char *subject) {
  regex_t compiled;
  regmatch_t match = {-1, -1};
  if (regcomp(&compiled, pattern, 0) != 0) exit(1);
  const int status = regexec(&compiled, subject, 1, &match, 0);
  printf("%s %d %d..%d\n", label, status, (int)match.rm_so, (int)match.rm_eo);
  regfree(&compiled);
}

int main(void) {
  if (mkdir("/here", 0777) || chdir("/here")) return 1;
  unsetenv("PWD");
  Expand("no PWD", "$PWD", 0);
  setenv("PWD", "/", 1);
  Expand("stale PWD", "$PWD", 0);
  Expand("lenient", "/{id} b\n\n", 0);
  Expand("two lines", "a\nb", 0);
  Expand("comment", "a#b #c'", 0);
  Expand("special", "$? $[1+2]", 0);
  Expand("assigned", "${N:=1} $((N += 2)) $((M = N)) $N $M", 0);
  printf("environment %d\n", getenv("N") || getenv("M"));
  setenv("IFS", ":", 1);
  setenv("V", "a:b c", 1);
  Expand("IFS", "$V", 0);
  // These commands are parsed, but do not run.
  Expand("closers", "${U+$(echo a # it's\n)} ${U+$(echo ${U:-)} a#b \"${U:-'}\")} end", 0);

  Search("quotes", "\\`a\\'", "x`a'");
  // In quadratic time, this would take hours.
  static char text[1000000];
  memset(text, 'a', sizeof text - 1);
  Search("long", "\\([a-z][a-z]*\\) \\1", text);

  printf("backslash %d %d %d\n", fnmatch("[+\\-]", "\\", 0), fnmatch("[\\^]", "\\", 0),
         fnmatch("[\\!]", "\\", 0));
  char optional[4 * 40 + 2] = "";
  for (int i = 0; i < 40; ++i) strcat(optional, "?(a)");
  text[40] = '\0';
  printf("groups %d\n", fnmatch(strcat(optional, "b"), text, FNM_EXTMATCH));
}
