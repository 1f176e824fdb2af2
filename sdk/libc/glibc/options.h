#ifndef BACKTAB_LIBC_GLIBC_OPTIONS_H_
#define BACKTAB_LIBC_GLIBC_OPTIONS_H_

#include <features.h>
#include <getopt.h>
#include <limits.h>
#include <stdbool.h>

// What take_name returns for a word that consists of short options.
enum { kIsLetters = INT_MIN };

// The arguments of getopt_long, or of one of its relatives.
typedef struct OptionCall {
  int count;
  char **words;
  const char *letters;
  const struct option *names;
  int *index;
  bool is_long_only;
  // Takes the option whose name is in `text`. A pointer, so that getopt does not link it.
  int (*take_name)(const struct OptionCall *call, const char *prefix, char *text);
} OptionCall;

hidden int __next_option(OptionCall call);

// Prints the text unless the program has turned messages off.
hidden void __complain_of_option(const OptionCall *call, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif  // BACKTAB_LIBC_GLIBC_OPTIONS_H_
