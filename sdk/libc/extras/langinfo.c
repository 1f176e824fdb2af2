#define _GNU_SOURCE
#include <langinfo.h>
#include <locale_impl.h>

#include "../behavior/behavior.h"

static char *Find(nl_item item, locale_t locale);
static __attribute__((unused)) char *Unused(nl_item item);
#define __nl_langinfo_l Find
#define __nl_langinfo Unused
#include <src/locale/langinfo.c>  // NOLINT(bugprone-suspicious-include)
#undef __nl_langinfo_l
#undef __nl_langinfo

char *__nl_langinfo_l(nl_item item, locale_t locale) {
  if (item >= ALTMON_1 && item <= ALTMON_12) item += MON_1 - ALTMON_1;
  if (item >= _NL_ABALTMON_1 && item <= _NL_ABALTMON_12) item += ABMON_1 - _NL_ABALTMON_1;
  if (__glibc_behavior && item == CODESET && !locale->cat[LC_CTYPE]) return "ANSI_X3.4-1968";
  if (__glibc_behavior && item == CRNCYSTR) return "-";
  return Find(item, locale);
}

char *__nl_langinfo(nl_item item) { return __nl_langinfo_l(item, CURRENT_LOCALE); }
