#include <stdlib.h>

#include "wide.h"

typedef wchar_t Char;
typedef struct {
  FILE *file;
  wint_t (*put)(wchar_t, FILE *);
} Output;

#include "format.inc"

static void PutText(Output output, const wchar_t *text, size_t size) {
  for (; size > 0 && !ferror(output.file); --size) output.put(*text++, output.file);
}

static int Decode(wchar_t *character, const char *bytes, size_t size) {
  // glibc's C locale has only ASCII.
  if (__glibc_behavior && MB_CUR_MAX == 1 && (signed char)*bytes < 0) return Refuse(EILSEQ);
  return mbtowc(character, bytes, size);
}

static int PutString(const Output *output, const char *text, int most) {
  int count = 0;
  for (wchar_t character; count < most && *text != '\0'; ++count) {
    const int size = Decode(&character, text, MB_LEN_MAX);
    if (size < 0) return -1;
    if (output) PutText(*output, &character, 1);
    text += size;
  }
  return count;
}

static int PutWideString(const Output *output, const wchar_t *text, int most) {
  const int size = (int)wcsnlen(text, most);
  if (output) PutText(*output, text, size);
  return size;
}

static int FromByte(wchar_t *text, unsigned char character) {
  return Decode(text, (char *)&character, 1) < 0 ? -1 : 1;
}

static int FromWide(wchar_t *text, wchar_t character) {
  *text = character;
  return 1;
}

int __print_wide(FILE *file, wint_t (*put)(wchar_t, FILE *), const wchar_t *format, va_list list) {
  return PrintToStream((Output){file, put}, format, list);
}

int vfwprintf(FILE *restrict file, const wchar_t *restrict format, va_list list) {
  fwide(file, 1);
  return __print_wide(file, fputwc, format, list);
}
