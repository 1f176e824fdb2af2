// Writes the fields of printf and wprintf that consist of ASCII.
#ifndef BACKTAB_LIBC_PRINTF_FIELDS_H_
#define BACKTAB_LIBC_PRINTF_FIELDS_H_

#include <stdio_impl.h>

#include "length.h"

// The bits are those that musl's formatter of floating-point numbers expects.
enum {
  kSpace = 1,
  kLocalDigits = 1 << ('!' - ' '),
  kAlternate = 1 << ('#' - ' '),
  kGrouped = 1 << ('\'' - ' '),
  kPlus = 1 << ('+' - ' '),
  kLeft = 1 << ('-' - ' '),
  kZeros = 1 << ('0' - ' '),
};

enum { kNoPrecision = -1 };

typedef struct {
  int flags;
  int width;
  int precision;
  Length length;
  int letter;
} Field;

static inline void PutBytes(FILE *file, const char *bytes, size_t size) {
  // Most pieces are too short for a call to pay off.
  if (size <= 8 && size <= (size_t)(file->wend - file->wpos) && file->lbf < 0) {
    unsigned char *const place = file->wpos;
#pragma nounroll
    for (size_t i = 0; i < size; ++i) place[i] = bytes[i];
    file->wpos = place + size;
  } else if (size > 0 && !ferror(file)) {
    __fwritex((const unsigned char *)bytes, size, file);
  }
}

hidden void __put_padding(FILE *file, char filler, int count);

static inline void PutPadding(FILE *file, char filler, int count) {
  if (count > 0) __put_padding(file, filler, count);
}

// These return the number of characters, or -1 if an int cannot hold it.
hidden int __put_integer(FILE *file, const Field *field, unsigned long long value);
hidden int __put_float(FILE *file, const Field *field, long double value);
// Repeats a conversion that means nothing, without its last letter.
hidden int __put_unknown(FILE *file, const Field *field);

// The text of %m. `buffer` has kErrorTextSize bytes.
hidden const char *__describe_errno(int number, bool is_alternate, char *buffer);

#endif  // BACKTAB_LIBC_PRINTF_FIELDS_H_
