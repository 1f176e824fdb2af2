// The functions of C23 and glibc that look at the bits of a number.
#define _GNU_SOURCE
#include <float.h>
#include <math.h>
#include <stdint.h>

// NOLINTBEGIN(bugprone-macro-parentheses): Real and Bits are types.
#define DEFINE(Real, Bits, suffix, digits)                                               \
  static const Bits kSign##suffix = (Bits)1 << (8 * sizeof(Bits) - 1);                   \
  static const Bits kQuiet##suffix = (Bits)1 << ((digits) - 2);                          \
                                                                                         \
  static Bits BitsOf##suffix(const Real *x) { return __builtin_bit_cast(Bits, *x); }     \
                                                                                         \
  static Bits Rank##suffix(const Real *x) {                                              \
    const Bits bits = BitsOf##suffix(x);                                                 \
    return bits & kSign##suffix ? ~bits : bits | kSign##suffix;                          \
  }                                                                                      \
                                                                                         \
  static int SetPayload##suffix(Real *result, Real payload, Bits kind) {                 \
    *result = 0;                                                                         \
    if (signbit(payload) || !(payload < kQuiet##suffix)) return 1;                       \
    const Bits bits = (Bits)payload;                                                     \
    if (bits != payload || (bits | kind) == 0) return 1;                                 \
    *result = __builtin_bit_cast(Real, BitsOf##suffix(&(Real){INFINITY}) | kind | bits); \
    return 0;                                                                            \
  }                                                                                      \
                                                                                         \
  weak int totalorder##suffix(const Real *x, const Real *y) {                            \
    return Rank##suffix(x) <= Rank##suffix(y);                                           \
  }                                                                                      \
  weak int totalordermag##suffix(const Real *x, const Real *y) {                         \
    return (BitsOf##suffix(x) & ~kSign##suffix) <= (BitsOf##suffix(y) & ~kSign##suffix); \
  }                                                                                      \
  weak Real getpayload##suffix(const Real *x) {                                          \
    return isnan(*x) ? (Real)(BitsOf##suffix(x) & (kQuiet##suffix - 1)) : -1;            \
  }                                                                                      \
  weak int setpayload##suffix(Real *result, Real payload) {                              \
    return SetPayload##suffix(result, payload, kQuiet##suffix);                          \
  }                                                                                      \
  weak int setpayloadsig##suffix(Real *result, Real payload) {                           \
    return SetPayload##suffix(result, payload, 0);                                       \
  }                                                                                      \
  weak Real nextup##suffix(Real x) { return nextafter##suffix(x, INFINITY); }            \
  weak Real nextdown##suffix(Real x) { return nextafter##suffix(x, -INFINITY); }         \
  weak Real roundeven##suffix(Real x) { return rint##suffix(x); }                        \
  weak int(isnan##suffix)(Real x) { return __builtin_isnan(x); }                         \
  weak int(isinf##suffix)(Real x) { return __builtin_isinf_sign(x); }
// NOLINTEND(bugprone-macro-parentheses)

DEFINE(float, uint32_t, f, FLT_MANT_DIG)
DEFINE(double, uint64_t, , DBL_MANT_DIG)
DEFINE(long double, unsigned __int128, l, LDBL_MANT_DIG)

weak int finitel(long double x) { return isfinite(x); }
