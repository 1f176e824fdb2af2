// The input of the wide functions. The includer defines Source and Read, which takes a character.
#include <stdbool.h>
#include <wctype.h>

typedef wchar_t Char;
typedef struct {
  Source source;
  long long taken;
  bool has_next;
  int next;
} Input;

static inline int ValueOf(wchar_t character) { return character; }
static inline bool IsSpace(int character) { return iswspace(character); }

static inline int Peek(Input *input) {
  if (!input->has_next) input->next = Read(&input->source);
  input->has_next = true;
  return input->next;
}

static inline void Skip(Input *input) {
  input->has_next = false;
  ++input->taken;
}

#include "scan.inc"
