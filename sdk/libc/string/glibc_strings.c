#define _GNU_SOURCE
#include <string.h>
#include <wchar.h>

weak void *memfrob(void *memory, size_t size) {
  for (size_t i = 0; i < size; ++i) ((unsigned char *)memory)[i] ^= 42;
  return memory;
}

weak int __memcmpeq(const void *a, const void *b, size_t size) { return memcmp(a, b, size); }

weak wchar_t *wmempcpy(wchar_t *restrict to, const wchar_t *restrict from, size_t count) {
  return wmemcpy(to, from, count) + count;
}

weak wchar_t *wcschrnul(const wchar_t *text, wchar_t character) {
  while (*text != L'\0' && *text != character) ++text;
  return (wchar_t *)text;
}
