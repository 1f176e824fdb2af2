// The input of one conversion of scanf. The includer defines Input, with the number of characters
// `taken`; Peek, which returns the next character or EOF; Ready, which then finds the characters
// that have been read; and Skip, which takes some of those.
#ifndef BACKTAB_LIBC_SCANF_FIELD_INC_
#define BACKTAB_LIBC_SCANF_FIELD_INC_

#include "../printf/length.h"

// kFailure is the end of the input, or an error.
typedef enum { kDone, kMismatch, kFailure } Outcome;

typedef struct {
  Input *input;
  // How many more characters the width allows.
  int room;
  Length length;
  // Whether `target` gets the address of a new string.
  bool allocates;
  // Null after an asterisk.
  void *target;
} Field;

// Beyond the width nothing is read, because a terminal or a pipe would wait for it.
static inline int Next(Field *field) { return field->room > 0 ? Peek(field->input) : EOF; }

// Returns how many characters lie at `*text`. That is 0 only at the end of the field.
static inline int NextRun(Field *field, const Char **text) {
  if (Next(field) == EOF) return 0;
  const int size = Ready(field->input, text);
  return size < field->room ? size : field->room;
}

static inline void AdvanceBy(Field *field, int count) {
  Skip(field->input, count);
  field->room -= count;
}

static inline void Advance(Field *field) { AdvanceBy(field, 1); }

#endif  // BACKTAB_LIBC_SCANF_FIELD_INC_
