#include <dirent.h>
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static void *Open(const char *path) {
  printf(" open(%s)", path);
  return opendir(path);
}

// Like a file system that reports no types.
static struct dirent *Read(void *directory) {
  struct dirent *entry = readdir(directory);
  if (entry) entry->d_type = DT_UNKNOWN;
  return entry;
}

static void Close(void *directory) { closedir(directory); }

static void Show(const char *pattern, int flags) {
  glob_t found = {.gl_offs = 2,
                  .gl_opendir = Open,
                  .gl_readdir = Read,
                  .gl_closedir = Close,
                  .gl_stat = stat,
                  .gl_lstat = lstat};
  printf("%s %#x:", pattern, flags);
  const int result = glob(pattern, flags, NULL, &found);
  printf(" %d", result);
  if (result == 0 && !(flags & GLOB_BRACE)) printf(" magic=%d", found.gl_flags & GLOB_MAGCHAR);
  for (size_t i = 0; i < found.gl_offs + found.gl_pathc; ++i) {
    printf(" <%s>", found.gl_pathv[i] ? found.gl_pathv[i] : "null");
  }
  puts("");
  globfree(&found);
}

int main(void) {
  if (mkdir("tree", 0777) || chdir("tree") || mkdir("one", 0777) || mkdir("one/src", 0777) ||
      mkdir("two", 0777) || symlink("one", "link") || symlink("none", "dangling") ||
      symlink("file", "alias")) {
    return 1;
  }
  static const char *const files[] = {"file", ".hidden", "one/a.c", "one/src/b.c", "~nobody-here"};
  for (size_t i = 0; i < sizeof files / sizeof *files; ++i) close(creat(files[i], 0666));

  static const char *const patterns[] = {"",         "*",      "file",  "none",
                                         "dangling", "*/*.c",  "*/a.c", "*/src/*",
                                         "file/*",   "none/*", "[ft]*"};
  static const int flags[] = {0, GLOB_MARK, GLOB_ERR, GLOB_ONLYDIR, GLOB_NOMAGIC};
  for (size_t i = 0; i < sizeof patterns / sizeof *patterns; ++i) {
    for (size_t j = 0; j < sizeof flags / sizeof *flags; ++j) Show(patterns[i], flags[j]);
  }
  Show("*/", 0);
  Show("*", GLOB_PERIOD);
  Show("none*", GLOB_DOOFFS);
  Show("{two,none,o{ne,ther}/*,file}", GLOB_BRACE | GLOB_DOOFFS);
  Show("{none,other}", GLOB_BRACE | GLOB_NOCHECK);
  Show("{file", GLOB_BRACE);
  Show("o*/*", GLOB_ALTDIRFUNC | GLOB_MARK);
  Show("~nobody-here", GLOB_TILDE);
  Show("~nobody-here", GLOB_TILDE_CHECK);
  setenv("HOME", "one", 1);
  Show("~/*.c", GLOB_TILDE);
  setenv("HOME", "/no/such*", 1);
  Show("~", GLOB_TILDE);
  printf("%d %d %d %d\n", glob_pattern_p("a[", 0), glob_pattern_p("[a]", 0),
         glob_pattern_p("\\*", 0), glob_pattern_p("\\*", 1));
}
