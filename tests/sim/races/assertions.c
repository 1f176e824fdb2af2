// Uses each assertion, as C and as C++. It fails with the argument `always` or `unreachable`.
#include <backtab/assert.h>
#include <string.h>

static int evaluations;

static void Check(const char *failing) {
  BACKTAB_ALWAYS(strcmp(failing, "always") != 0, "a \"quoted\" claim\\ holds\tin ünïcode");
  BACKTAB_SOMETIMES(++evaluations == 2, "the second call happens");
  BACKTAB_SOMETIMES(evaluations > 5, "a sixth call happens");
  BACKTAB_REACHABLE("the check runs");
  if (strcmp(failing, "unreachable") == 0) BACKTAB_UNREACHABLE("a forbidden branch is taken");
  if (strcmp(failing, "never") == 0) BACKTAB_REACHABLE("a rare branch is taken");
}

int main(int argc, char **argv) {
  for (int i = 0; i < 3; ++i) Check(argc > 1 ? argv[1] : "");
  return evaluations == 3 ? 0 : 1;
}
