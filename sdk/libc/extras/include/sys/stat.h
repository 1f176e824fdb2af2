/* Adds to musl's <sys/stat.h> what glibc's has. It needs no feature-test macro. */
#include <bits/whole_header.h>
#include_next <sys/stat.h>
#pragma pop_macro("_BSD_SOURCE")

#if defined(_GNU_SOURCE) || defined(_BSD_SOURCE)
#ifndef ALLPERMS
#define ALLPERMS 07777
#endif
#ifndef ACCESSPERMS
#define ACCESSPERMS 0777
#endif
#ifndef DEFFILEMODE
#define DEFFILEMODE 0666
#endif
#endif
