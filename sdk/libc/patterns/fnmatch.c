#include <fnmatch.h>
#include <string.h>

#include "match.h"

int fnmatch(const char *pattern, const char *text, int flags) {
  return __match_pattern(pattern, text, strlen(text), flags);
}
