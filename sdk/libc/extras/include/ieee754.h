/* The bits of the floating-point types, under glibc's names. */
#ifndef BACKTAB_IEEE754_H
#define BACKTAB_IEEE754_H

#define IEEE754_FLOAT_BIAS 0x7f
#define IEEE754_DOUBLE_BIAS 0x3ff
#define IEEE854_LONG_DOUBLE_BIAS 0x3fff

union ieee754_float {
  float f;
  struct {
    unsigned mantissa : 23, exponent : 8, negative : 1;
  } ieee;
  struct {
    unsigned mantissa : 22, quiet_nan : 1, exponent : 8, negative : 1;
  } ieee_nan;
};

union ieee754_double {
  double d;
  struct {
    unsigned mantissa1 : 32, mantissa0 : 20, exponent : 11, negative : 1;
  } ieee;
  struct {
    unsigned mantissa1 : 32, mantissa0 : 19, quiet_nan : 1, exponent : 11, negative : 1;
  } ieee_nan;
};

union ieee854_long_double {
  long double d;
  struct {
    unsigned mantissa3 : 32, mantissa2 : 32, mantissa1 : 32, mantissa0 : 16, exponent : 15,
        negative : 1;
  } ieee;
  struct {
    unsigned mantissa3 : 32, mantissa2 : 32, mantissa1 : 32, mantissa0 : 15, quiet_nan : 1,
        exponent : 15, negative : 1;
  } ieee_nan;
};

#endif
