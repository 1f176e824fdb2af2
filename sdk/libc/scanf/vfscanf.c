#include <stdbool.h>
#include <stdio_impl.h>

typedef char Char;
typedef struct {
  FILE *file;
  long long taken;
  bool has_ended;
} Input;

static inline int ValueOf(char character) { return (unsigned char)character; }
static inline bool IsSpace(int character) { return character == ' ' || character - 9U < 5; }

static int Refill(Input *input) {
  FILE *const file = input->file;
  const int character = input->has_ended ? EOF : __uflow(file);
  input->has_ended = character == EOF;
  if (input->has_ended) return EOF;
  // Mostly the character is still there. The buffer of sscanf is the caller's string.
  if (--file->rpos < file->buf) *file->rpos = character;
  return character;
}

static inline int Peek(Input *input) {
  return input->file->rpos != input->file->rend ? *input->file->rpos : Refill(input);
}

static inline int Ready(const Input *input, const char **text) {
  *text = (const char *)input->file->rpos;
  return input->file->rend - input->file->rpos;
}

static inline void Skip(Input *input, int count) {
  input->file->rpos += count;
  input->taken += count;
}

#include "scan.inc"

int vfscanf(FILE *restrict file, const char *restrict format, va_list list) {
  FLOCK(file);
  if (!file->rpos) __toread(file);
  const int count = file->rpos ? Scan(&(Input){.file = file}, format, list) : EOF;
  FUNLOCK(file);
  return count;
}

weak_alias(vfscanf, __isoc99_vfscanf);
