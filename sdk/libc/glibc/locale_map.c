// Only the locales exist that glibc has built in, so a program learns that it gets no other.
#include <errno.h>
#include <locale_impl.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

volatile int __locale_lock[1];
volatile int *const __locale_lockptr = __locale_lock;

static const char *NameInEnvironment(int category) {
  static const char kVariables[][12] = {"LC_CTYPE",   "LC_NUMERIC",  "LC_TIME",
                                        "LC_COLLATE", "LC_MONETARY", "LC_MESSAGES"};
  const char *const variables[] = {"LC_ALL", kVariables[category], "LANG"};
  for (int i = 0; i < 3; ++i) {
    const char *const name = getenv(variables[i]);
    if (name && *name != '\0') return name;
  }
  return "C";
}

const struct __locale_map *__get_locale(int category, const char *name) {
  if (*name == '\0') name = NameInEnvironment(category);
  if (strcmp(name, "C") == 0 || strcmp(name, "POSIX") == 0) return NULL;
  if (*name == 'C' && (strcasecmp(name, "C.UTF-8") == 0 || strcasecmp(name, "C.utf8") == 0))
    return &__c_dot_utf8;
  errno = ENOENT;
  return LOC_MAP_FAILED;
}
