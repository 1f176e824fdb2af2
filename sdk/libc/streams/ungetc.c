// As in glibc, any number of bytes can be pushed back. musl has room for eight.
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "pushback.h"

static bool MakeRoom(FILE *file) {
  const bool is_moved = file->pushback && file->rend == file->pushback + file->pushback_size;
  const unsigned char *const start = is_moved ? file->pushback : file->buf - UNGET;
  // After setvbuf, the bytes may still be in the earlier buffer.
  if (file->rpos > start && (is_moved || file->rend <= file->buf + file->buf_size)) return true;
  const size_t unread = file->rend - file->rpos;
  const size_t size = 2 * unread + UNGET;
  unsigned char *const larger = malloc(size);
  if (!larger) return false;
  file->rend = larger + size;
  file->rpos = memcpy(file->rend - unread, file->rpos, unread);
  free(file->pushback);
  file->pushback = larger;
  file->pushback_size = size;
  return true;
}

int ungetc(int character, FILE *file) {
  if (character == EOF) return EOF;
  FLOCK(file);
  if (!file->rpos) __toread(file);
  const bool has_room = file->rpos && MakeRoom(file);
  if (has_room) {
    *--file->rpos = character;
    file->flags &= ~F_EOF;
  }
  FUNLOCK(file);
  return has_room ? (unsigned char)character : EOF;
}
