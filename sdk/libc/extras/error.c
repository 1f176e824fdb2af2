// <error.h>: messages on standard error that begin with the program's name.
#define _GNU_SOURCE
#include <errno.h>
#include <error.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void (*error_print_progname)(void);
unsigned error_message_count;
int error_one_per_line;

static void Print(int status, int number, const char *file, unsigned line, const char *format,
                  va_list arguments) {
  fflush(stdout);
  flockfile(stderr);
  if (error_print_progname != NULL) {
    error_print_progname();
  } else {
    fprintf(stderr, file != NULL ? "%s:" : "%s: ", program_invocation_name);
  }
  if (file != NULL) fprintf(stderr, "%s:%u: ", file, line);
  vfprintf(stderr, format, arguments);
  if (number != 0) fprintf(stderr, ": %s", strerror(number));
  fputc('\n', stderr);
  funlockfile(stderr);
  ++error_message_count;
  if (status != 0) exit(status);
}

void error(int status, int number, const char *format, ...) {
  va_list arguments;
  va_start(arguments, format);
  Print(status, number, NULL, 0, format, arguments);
  va_end(arguments);
}

void error_at_line(int status, int number, const char *file, unsigned line, const char *format,
                   ...) {
  static const char *last_file;
  static unsigned last_line;
  if (error_one_per_line && file != NULL && line == last_line && last_file != NULL &&
      strcmp(file, last_file) == 0) {
    return;
  }
  if (error_one_per_line) {
    last_file = file;
    last_line = line;
  }
  va_list arguments;
  va_start(arguments, format);
  Print(status, number, file, line, format, arguments);
  va_end(arguments);
}
