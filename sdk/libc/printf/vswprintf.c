// musl converts to multibyte characters and back, which fails for most of them in the C locale.
#include <stdint.h>

#include "wide.h"

typedef struct {
  wchar_t *next;
  wchar_t *end;
} Room;

static void Append(Room *room, wchar_t character) {
  if (room->next < room->end) *room->next++ = character;
}

static size_t Write(FILE *file, const unsigned char *bytes, size_t size) {
  for (const unsigned char *each = file->wbase; each != file->wpos; ++each)
    Append(file->cookie, *each);
  for (size_t i = 0; i < size; ++i) Append(file->cookie, bytes[i]);
  file->wpos = file->wbase;
  return size;
}

static wint_t Put(wchar_t character, FILE *file) {
  Write(file, NULL, 0);
  Append(file->cookie, character);
  return character;
}

int vswprintf(wchar_t *restrict text, size_t size, const wchar_t *restrict format, va_list list) {
  if (size == 0) return -1;
  const size_t addressable = (UINTPTR_MAX - (uintptr_t)text) / sizeof *text;
  Room room = {text, text + (size < addressable ? size : addressable) - 1};
  FILE file = {.lbf = EOF, .write = Write, .lock = -1, .cookie = &room};
  const int count = __print_wide(&file, Put, format, list);
  *room.next = L'\0';
  return (size_t)count < size ? count : -1;
}
