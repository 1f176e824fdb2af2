// Reads the numbers and length modifiers in formats of printf and scanf. The includer defines Char.
#include <limits.h>
#include <stdint.h>

#include "length.h"

static inline bool IsDigit(int character) { return (unsigned)character - '0' < 10; }

// Returns 0 if there are no digits.
static inline int TakeNumber(const Char **format) {
  int64_t number = 0;
  for (; IsDigit(**format); ++*format) {
    if (number <= INT_MAX) number = number * 10 + (**format - '0');
  }
  return number > INT_MAX ? kTooLarge : (int)number;
}

// Takes the "n$" that names an argument. Returns 0 if there is none.
static inline int TakePosition(const Char **format) {
  if (!IsDigit(**format)) return 0;
  const Char *end = *format;
  const int position = TakeNumber(&end);
  if (position == 0 || *end != '$') return 0;
  *format = end + 1;
  return position == kTooLarge ? INT_MAX : position;
}

static Length TakeWidthInBits(const Char **format) {
  const bool is_fast = **format == 'f';
  *format += is_fast;
  switch (TakeNumber(format)) {
    case 8:
      return kChar;
    case 16:
      return is_fast && sizeof(int_fast16_t) == sizeof(int) ? kInt : kShort;
    case 32:
      return kInt;
    case 64:
      return kLongLong;
    default:
      return kInvalidLength;
  }
}

static inline Length TakeLength(const Char **format) {
  switch (*(*format)++) {
    case 'h':
      return **format == 'h' ? ++*format, kChar : kShort;
    case 'l':
      return **format == 'l' ? ++*format, kLongLong : kLong;
    case 'j':
    case 'L':
    case 'q':
      return kLongLong;
    case 't':
    case 'z':
    case 'Z':
      return kLong;
    case 'w':
      return TakeWidthInBits(format);
    default:
      --*format;
      return kInt;
  }
}
