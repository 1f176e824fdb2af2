// musl converts to multibyte characters and back, which fails for most of them in the C locale.
#include <stdio.h>
#include <wchar.h>

typedef const wchar_t *Source;
static int Read(Source *text) { return **text == L'\0' ? EOF : *(*text)++; }

#include "wide.inc"

int vswscanf(const wchar_t *restrict text, const wchar_t *restrict format, va_list list) {
  return Scan(&(Input){.source = text}, format, list);
}

weak_alias(vswscanf, __isoc99_vswscanf);
