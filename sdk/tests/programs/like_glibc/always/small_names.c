#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <ieee754.h>
#include <langinfo.h>
#include <limits.h>
#include <malloc.h>
#include <math.h>
#include <mcheck.h>
#include <netdb.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <wchar.h>

static void Leave(int status, void *text) { printf("%s %d\n", (char *)text, status); }

static void DrawNumbers(void) {
  struct random_data generator = {0};
  int32_t state[16];
  int32_t number = 0;
  initstate_r(7, (char *)state, sizeof state, &generator);
  random_r(&generator, &number);
  struct drand48_data other;
  long drawn = 0;
  srand48_r(7, &other);
  mrand48_r(&other, &drawn);
  lcong48((unsigned short[]){1, 2, 3, 4, 5, 6, 7});
  srand48(7);
  printf("%d %ld %ld\n", number, drawn, lrand48());
}

static void LookAtNumbers(void) {
  char text[32];
  double nan = 0;
  setpayloadsig(&nan, 5);
  strfroml(text, sizeof text, "%.3e", 1234.5678L);
  printf("%s %g %d %d %d %a %g %d\n", text, getpayload(&nan), issignaling(nan),
         totalorder(&(double){0.0}, &(double){-0.0}), isinff(-INFINITY), nextup(1), roundeven(2.5),
         (union ieee754_double){.d = 8}.ieee.exponent - IEEE754_DOUBLE_BIAS);
}

static void LookUp(void) {
  struct addrinfo *found = NULL;
  const struct addrinfo hints = {.ai_family = AF_INET, .ai_flags = AI_NUMERICHOST};
  printf("%d ", getaddrinfo("::ffff:127.0.0.1", NULL, &hints, &found));
  freeaddrinfo(found);
  char path[PATH_MAX] = "";
  const int is_found = realpath("/dev/../dev/missing/file", path) != NULL;
  printf("%d %s ", is_found, path);
  printf("%d\n", futimens(AT_FDCWD, NULL) < 0 && errno == EBADF);
}

static void Abbreviate(void) {
  const struct option names[] = {{"color", 0, NULL, 'c'}, {"colour", 0, NULL, 'c'}, {0}};
  printf("%c\n", getopt_long(2, (char *[]){"tool", "--col", NULL}, "", names, NULL));
}

static void SearchInRepetitions(void) {
  static char text[20002];
  char word[1002] = "";
  memset(text, 'a', 20000);
  memset(word, 'A', 1000);
  word[1000] = 'b';
  printf("%d ", strcasestr(text, word) == NULL);
  text[20000] = 'B';
  printf("%d\n", (int)(strcasestr(text, word) - text));
}

int main(void) {
  on_exit(Leave, "status");
  mtrace();
  printf("%d %d %d %d %s %d\n", mallopt(M_ARENA_MAX, 1), mallopt(M_MXFAST, 4096), INT_WIDTH,
         UINT64_WIDTH, nl_langinfo(ALTMON_2), (int)wcslen(wcschrnul(L"abc", 'b')));
  DrawNumbers();
  LookAtNumbers();
  LookUp();
  Abbreviate();
  SearchInRepetitions();
}
