// The cases in which fnmatch, glob and wordexp have another usable result by default.
#include <fnmatch.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include <wordexp.h>

static int PrintError(const char *path, int error) {
  printf("error %d in %s, ", error, path);
  return 0;
}

static void Glob(const char *pattern, int flags) {
  glob_t found = {0};
  printf("%s: %d", pattern, glob(pattern, flags, PrintError, &found));
  for (size_t i = 0; i < found.gl_pathc; ++i) printf(" <%s>", found.gl_pathv[i]);
  puts("");
  globfree(&found);
}

static void Expand(const char *input, int flags) {
  wordexp_t words = {0};
  printf("%s: %d", input, wordexp(input, &words, flags));
  for (size_t i = 0; i < words.we_wordc; ++i) printf(" <%s>", words.we_wordv[i]);
  puts("");
  wordfree(&words);
}

int main(void) {
  printf("%d %d %d\n", fnmatch("a\\", "a\\", 0), fnmatch("[\\]", "[]", 0),
         fnmatch("[\\/]", "\\", 0));
  printf("%d %d\n", fnmatch("[a\\-z]", "\\", 0), fnmatch("[\\^]", "\\", 0));
  printf("%d %d\n", fnmatch("[![:none:]]", "a", 0), fnmatch("[[.ab.]a]", "a", 0));
  printf("%d %d\n", fnmatch("[[:upper:]]", "a", FNM_CASEFOLD), fnmatch("[Z-a]", "_", FNM_CASEFOLD));

  if (mkdir("tree", 0777) || chdir("tree") || mkdir(".hidden", 0777) || mkdir(".hidden/a", 0777) ||
      mkdir("shown", 0777) || symlink("loop", "loop")) {
    return 1;
  }
  Glob("*/a", GLOB_PERIOD);
  Glob("none/*", 0);
  Glob("loop/a", GLOB_ERR);
  Glob("~nobody-here", GLOB_TILDE);
  Glob("~nobody-here", GLOB_TILDE_CHECK | GLOB_NOCHECK);
  Glob("shown", 1 << 20);

  setenv("HOME", "/home", 1);
  setenv("STAR", "s*", 1);
  Expand("$STAR", 0);
  Expand("a=~/b:~/c d=~", 0);
  Expand("${UNSET-a}", WRDE_UNDEF);
  Expand("a ${UNSET?message}", 0);
  Expand("a #b $? $[010]", 0);
  Expand("a\n", 0);
  Expand("{a}", 0);
  unsetenv("PWD");
  Expand("$PWD/a ${NEW:=1}", 0);
  printf("%d\n", getenv("NEW") != NULL);
  setenv("IFS", ": ", 1);
  setenv("LIST", ":a : b:c", 1);
  Expand("$LIST x:y", 0);
}
