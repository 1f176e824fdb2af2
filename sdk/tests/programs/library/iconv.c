// Prints what iconv makes of characters that the target lacks.
#include <errno.h>
#include <iconv.h>
#include <locale.h>
#include <stdio.h>
#include <string.h>

static void Convert(const char *target, char *text) {
  char bytes[64];
  char *end = bytes;
  size_t left = strlen(text), room = sizeof bytes;
  iconv_t converter = iconv_open(target, "UTF-8");
  const long result = (long)iconv(converter, &text, &left, &end, &room);
  printf("%s: %ld, error %d, %zu left,", target, result, result < 0 ? errno : 0, left);
  for (const char *byte = bytes; byte < end; ++byte) printf(" %02hhx", *byte);
  printf(", closed %d\n", iconv_close(converter));
}

int main(void) {
  setlocale(LC_ALL, "C.UTF-8");
  const char *const targets[] = {"ASCII",  "ISO-8859-1",  "CP1252", "KOI8-R",  "IBM1047", "SJIS",
                                 "EUC-JP", "ISO-2022-JP", "GBK",    "UCS-2LE", "UTF-16LE"};
  for (size_t i = 0; i < sizeof targets / sizeof *targets; ++i) Convert(targets[i], "a*😀b");
  Convert("ISO-8859-1", "é€");
  Convert("ASCII//TRANSLIT", "é€日");
}
