/* Adds to musl's <dirent.h> scandirat of glibc, and two functions of wasi-libc. */
#include <bits/whole_header.h>
#include_next <dirent.h>
#pragma pop_macro("_BSD_SOURCE")

#ifndef BACKTAB_DIRENT_H
#define BACKTAB_DIRENT_H

#include <bits/glibc/name_lengths.h>

#ifdef __cplusplus
extern "C" {
#endif

int scandirat(int, const char *, struct dirent ***, int (*)(const struct dirent *),
              int (*)(const struct dirent **, const struct dirent **));
DIR *opendirat(int, const char *);
int fdclosedir(DIR *);

#ifdef __cplusplus
}
#endif

#endif
