// None of these expansions needs a shell.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include <wordexp.h>

static void Print(const wordexp_t *words, size_t reserved) {
  for (size_t i = 0; i <= reserved + words->we_wordc; ++i) {
    printf(" <%s>", words->we_wordv[i] ? words->we_wordv[i] : "null");
  }
}

static void Show(const char *input, int flags) {
  wordexp_t words;
  const int result = wordexp(input, &words, flags);
  printf("%s: %d", input, result);
  if (result == 0) {
    Print(&words, 0);
    wordfree(&words);
  }
  puts("");
}

int main(void) {
  if (mkdir("home", 0777) || mkdir("home/app", 0777)) return 1;
  close(creat("home/app/b.conf", 0666));
  close(creat("home/app/a.conf", 0666));
  setenv("HOME", "home", 1);
  setenv("NAME", "app", 1);
  setenv("TWO", "one two", 1);
  setenv("FILE", "dir/a.tar.gz", 1);
  setenv("EMPTY", "", 1);
  static const char *const inputs[] = {"",
                                       "~/$NAME/*.conf",
                                       "~ a~ '~' ~nobody-here",
                                       "none*",
                                       "home/'*'",
                                       "$TWO \"$TWO\" '$TWO' \\$TWO",
                                       "a${TWO}b",
                                       "'' $EMPTY $UNSET",
                                       "\"a\\b\\$\"",
                                       "a#b $ $#",
                                       "${UNSET:-a b} ${EMPTY-a} ${NAME:+c}",
                                       "${NEW=1} $NEW",
                                       "${#FILE}",
                                       "${FILE#*.} ${FILE##*.} ${FILE%.*} ${FILE%%.*}",
                                       "$((2 * (3 + ${#NAME}) - 0x10 / 4)) $((010)) $((-1))",
                                       "$((1 / 0))",
                                       "$((1 +))",
                                       "a|b",
                                       "a\nb",
                                       "{a}",
                                       "'a",
                                       "\"a",
                                       "a\\",
                                       "${a",
                                       "${}",
                                       "$(true)",
                                       "\"`true`\"",
                                       "$((`true`))"};
  for (size_t i = 0; i < sizeof inputs / sizeof *inputs; ++i) Show(inputs[i], WRDE_NOCMD);
  Show("~/$NAME/*.conf", 0);
  Show("a;b", 0);
  Show("$UNSET", WRDE_UNDEF);

  wordexp_t words = {.we_offs = 2};
  printf("%d", wordexp("a b", &words, WRDE_DOOFFS));
  printf("%d", wordexp("c", &words, WRDE_DOOFFS | WRDE_APPEND));
  Print(&words, 2);
  printf("%d", wordexp("d", &words, WRDE_REUSE));
  Print(&words, 0);
  wordfree(&words);
}
