/* As with glibc, this header chooses POSIX's basename over the one of <string.h>. */
#ifndef basename
#define basename __xpg_basename
#endif
#include_next <libgen.h>
