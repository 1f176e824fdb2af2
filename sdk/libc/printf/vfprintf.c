#include <stdio_impl.h>

typedef char Char;
typedef struct {
  FILE *file;
} Output;

#include "format.inc"

static void PutText(Output output, const char *text, size_t size) {
  PutBytes(output.file, text, size);
}

static int PutString(const Output *output, const char *text, int most) {
  const int size = (int)strnlen(text, most);
  if (size == INT_MAX && text[size] != '\0') return Refuse(EOVERFLOW);
  if (output) PutText(*output, text, size);
  return size;
}

static int PutWideString(const Output *output, const wchar_t *text, int most) {
  int count = 0;
  for (char bytes[MB_LEN_MAX]; count < most && *text != L'\0'; ++text) {
    const int size = FromWide(bytes, *text);
    if (size < 0) return -1;
    if (size > most - count) break;
    if (output) PutText(*output, bytes, size);
    count += size;
  }
  return count;
}

static int FromByte(char *text, unsigned char character) {
  *text = (char)character;
  return 1;
}

static int FromWide(char *text, wchar_t character) { return (int)wcrtomb(text, character, NULL); }

int vfprintf(FILE *restrict file, const char *restrict format, va_list list) {
  return PrintToStream((Output){file}, format, list);
}
