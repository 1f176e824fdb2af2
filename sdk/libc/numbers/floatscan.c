// musl drops the sign of "-nan".
#include <math.h>

#undef NAN
#define NAN copysignl(__builtin_nanl(""), sign)
// The analyzer cannot follow its arithmetic.
#ifndef __clang_analyzer__
#include <src/internal/floatscan.c>
#endif
