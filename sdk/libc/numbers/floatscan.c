#include <errno.h>
#include <math.h>

#include "../behavior/behavior.h"

// glibc's strtod leaves errno alone if the text is no number.
static const int kInvalid = EINVAL;
#undef EINVAL
#define EINVAL (__glibc_behavior ? errno : kInvalid)

// musl drops the sign of "-nan".
#undef NAN
#define NAN copysignl(__builtin_nanl(""), sign)
// The analyzer cannot follow its arithmetic.
#ifndef __clang_analyzer__
#include <src/internal/floatscan.c>
#endif
