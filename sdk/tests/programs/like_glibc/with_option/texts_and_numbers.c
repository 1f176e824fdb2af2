#include <errno.h>
#include <langinfo.h>
#include <limits.h>
#include <locale.h>
#include <math.h>
#include <netdb.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <wchar.h>

static void ShowLocale(const char *name) {
  const int exists = setlocale(LC_ALL, name) != NULL;
  printf("'%s' %d %s %s\n", name, exists, setlocale(LC_ALL, NULL), nl_langinfo(CODESET));
}

static void UseStreams(void) {
  char *text = NULL;
  size_t size = 0;
  FILE *file = open_memstream(&text, &size);
  fputs("hello", file);
  fseek(file, 2, SEEK_SET);
  fclose(file);
  printf("%zu %s ", size, text);
  printf("%d ", realloc(text, 0) == NULL);  // NOLINT
  file = tmpfile();
  printf("%d\n", fwprintf(file, L"a\u00e9b"));
  fclose(file);
}

int main(void) {
  UseStreams();
  char words[] = " one two";
  char *rest = NULL;
  for (char *word = words; (word = strtok_r(word, " ", &rest)); word = NULL)
    printf("%s [%s]\n", word, rest);
  errno = 0;
  const double nothing = (double)strtol("x", NULL, 10) + strtod("x", NULL);
  printf("%g %d\n", nothing, errno);
  for (int i = -1; i < 140; ++i) puts(strerror(i));
  for (int i = 0; i < 33; ++i) puts(strsignal(i));
  for (int i = -12; i < 0; ++i) puts(gai_strerror(i));
  for (int i = -1; i < 6; ++i) puts(hstrerror(i));
  puts(strsignal(SIGRTMIN + 1));

  ShowLocale("");
  ShowLocale("xx_XX.UTF-8");
  ShowLocale("C.UTF-8");

  printf("%d\n", rand());  // NOLINT
  static int states[5][64];
  for (unsigned i = 0; i < 5; ++i) {
    unsigned seed = i * 1000000007;
    char *const before = initstate(seed, (char *)states[i], i == 0 ? 8 : 16 << i);
    printf("%ld ", random());
    setstate(before);
    printf("%ld ", random());
    srand(seed);
    printf("%d ", rand());  // NOLINT
    printf("%d\n", rand_r(&seed));
  }

  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  printf("%d\n", posix_spawn_file_actions_addclose(&actions, INT_MAX));
  char path[PATH_MAX];
  puts(realpath("//dev/null", path));

  fflush(stdout);
  dup2(1, 2);
  setvbuf(stderr, NULL, _IOFBF, BUFSIZ);
  fputs("second\n", stderr);
  puts("first");
  fflush(stdout);
}
