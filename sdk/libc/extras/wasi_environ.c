// The functions of <wasi/libc-environ.h>.
#define _GNU_SOURCE
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <wasi/libc-environ.h>

// A copy of the first `environ`, since setenv and unsetenv change that array in place.
static char **initial;

// It runs before the program's own constructors.
__attribute__((constructor(101))) static void keep_initial(void) {
  size_t count = 0;
  while (environ[count] != NULL) ++count;
  initial = (char **)calloc(count + 1, sizeof *initial);
  if (initial == NULL) abort();
  memcpy((void *)initial, (const void *)environ, count * sizeof *initial);
}

char **__wasilibc_get_environ(void) { return environ; }

void __wasilibc_ensure_environ(void) {}

void __wasilibc_initialize_environ(void) {
  clearenv();
  for (char **entry = initial; *entry != NULL; ++entry) putenv(*entry);
}

weak_alias(__wasilibc_initialize_environ, __wasilibc_deinitialize_environ);
weak_alias(__wasilibc_initialize_environ, __wasilibc_maybe_reinitialize_environ_eagerly);
