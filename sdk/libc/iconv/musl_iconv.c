// musl's converters, under the names by which iconv.cc calls them.
#define iconv __musl_iconv
#define iconv_open __musl_iconv_open
#include "src/locale/iconv.c"  // NOLINT(bugprone-suspicious-include)
