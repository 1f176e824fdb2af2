// The input of one conversion of scanf. The includer defines Input, with the number of characters
// `taken`; Peek, which returns the next character or EOF; and Skip, which takes that character.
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

static inline void Advance(Field *field) {
  Skip(field->input);
  --field->room;
}

#endif  // BACKTAB_LIBC_SCANF_FIELD_INC_
