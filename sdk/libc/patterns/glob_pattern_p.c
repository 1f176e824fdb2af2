#define _GNU_SOURCE
#include <glob.h>
#include <stdbool.h>

int glob_pattern_p(const char *pattern, int escapes) {
  bool in_brackets = false;
  for (const char *at = pattern; *at; ++at) {
    if (*at == '*' || *at == '?' || (*at == ']' && in_brackets)) return 1;
    if (*at == '[') in_brackets = true;
    if (*at == '\\' && escapes && at[1]) ++at;
  }
  return 0;
}
