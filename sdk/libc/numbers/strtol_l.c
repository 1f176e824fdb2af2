// Whole numbers look the same in every locale.
#define _GNU_SOURCE
#include <locale.h>
#include <stdlib.h>

#define DEFINE(Type, name)                                                                        \
  weak Type name##_l(const char *restrict text, char **restrict end, int base, locale_t locale) { \
    (void)locale;                                                                                 \
    return name(text, end, base);                                                                 \
  }

DEFINE(long, strtol)
DEFINE(unsigned long, strtoul)
DEFINE(long long, strtoll)
DEFINE(unsigned long long, strtoull)
