// The input of the wide functions. The includer defines Source and Read, which takes a character.
#include <stdbool.h>
#include <wctype.h>

typedef wchar_t Char;
typedef struct {
  Source source;
  long long taken;
  bool has_next;
  wchar_t next;
} Input;

static inline int ValueOf(wchar_t character) { return character; }
static inline bool IsSpace(int character) { return iswspace(character); }

static inline int Peek(Input *input) {
  if (!input->has_next) input->next = Read(&input->source);
  input->has_next = true;
  return input->next;
}

static inline int Ready(const Input *input, const wchar_t **text) {
  *text = &input->next;
  return 1;
}

static inline void Skip(Input *input, int count) {
  input->has_next = count == 0;
  input->taken += count;
}

#include "scan.inc"
