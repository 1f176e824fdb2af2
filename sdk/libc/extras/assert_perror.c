// The functions that glibc's <assert.h> has beside __assert_fail. A program may define either.
#define _GNU_SOURCE
#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

weak void __assert(const char *expression, const char *file, int line) {
  __assert_fail(expression, file, line, "?");
}

weak void __assert_perror_fail(int error, const char *file, unsigned line, const char *function) {
  const char *const program = program_invocation_short_name;
  fprintf(stderr, "%s%s%s:%u: %s%sUnexpected error: %s.\n", program, *program ? ": " : "", file,
          line, function ? function : "", function ? ": " : "", strerror(error));
  abort();
}
