// musl's version knows nothing of pushback.h.
#include <limits.h>
#include <locale_impl.h>
#include <stdio_impl.h>
#include <wchar.h>

wint_t ungetwc(wint_t character, FILE *file) {
  if (character == (wint_t)WEOF) return character;
  FLOCK(file);
  if (file->mode <= 0) fwide(file, 1);
  char bytes[MB_LEN_MAX];
  const locale_t locale = CURRENT_LOCALE;
  CURRENT_LOCALE = file->locale;
  int size = (int)wcrtomb(bytes, character, NULL);
  CURRENT_LOCALE = locale;
  while (size > 0 && ungetc((unsigned char)bytes[size - 1], file) != EOF) --size;
  FUNLOCK(file);
  return size == 0 ? character : (wint_t)WEOF;
}
