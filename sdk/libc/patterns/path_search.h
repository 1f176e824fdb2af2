// Finds the paths that match a pattern.
#ifndef BACKTAB_LIBC_PATTERNS_PATH_SEARCH_H_
#define BACKTAB_LIBC_PATTERNS_PATH_SEARCH_H_

#include <glob.h>

#include "buffers.h"

struct PathSearch {
  int flags;                           // Those of glob.
  int (*on_error)(const char *, int);  // May be null.
  const glob_t *functions;             // For GLOB_ALTDIRFUNC.
  struct List *found;
};

// Adds the matches of `pattern`, which follows the literal `prefix`. Returns 0 even if there are
// none, GLOB_ABORTED or GLOB_NOSPACE.
hidden int __search_paths(const struct PathSearch *search, const char *prefix, const char *pattern);
hidden bool __is_directory(const struct PathSearch *search, const char *path);

#endif  // BACKTAB_LIBC_PATTERNS_PATH_SEARCH_H_
