// glibc's strtol leaves errno alone if the text has no digits.
#include <errno.h>

static const int kInvalid = EINVAL;
#undef EINVAL
#define EINVAL (base > 36 || base == 1 ? kInvalid : errno)
// The analyzer cannot follow its arithmetic.
#ifndef __clang_analyzer__
#include <src/internal/intscan.c>
#endif
