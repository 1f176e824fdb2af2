#ifndef BACKTAB_LIBC_OPTIONS_SAME_OPTION_H_
#define BACKTAB_LIBC_OPTIONS_SAME_OPTION_H_

#include <getopt.h>
#include <stdbool.h>

// An abbreviation is not ambiguous if it fits several names of one option.
static inline bool IsSameOption(const struct option *a, const struct option *b) {
  return a->has_arg == b->has_arg && a->flag == b->flag && a->val == b->val;
}

#endif  // BACKTAB_LIBC_OPTIONS_SAME_OPTION_H_
