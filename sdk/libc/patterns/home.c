#include "home.h"

#include <errno.h>
#include <pwd.h>
#include <stdlib.h>
#include <unistd.h>

bool __add_home(struct Text *text, const char *user) {
  const char *home = *user ? NULL : getenv("HOME");
  if (home) {
    __text_add_string(text, home);
    return true;
  }
  // getpwnam would overwrite an entry that the program may still be using.
  struct passwd entry, *found = NULL;
  int error = ERANGE;
  for (size_t size = 1024; error == ERANGE; size *= 2) {
    char *strings = malloc(size);
    if (!strings) {
      error = ENOMEM;
      break;
    }
    error = *user ? getpwnam_r(user, &entry, strings, size, &found)
                  : getpwuid_r(getuid(), &entry, strings, size, &found);
    if (found) __text_add_string(text, found->pw_dir);
    free(strings);
  }
  if (error == ENOMEM) text->failed = true;
  return found;
}
