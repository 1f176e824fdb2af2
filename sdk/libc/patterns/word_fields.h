// The last steps of wordexp: field splitting and pathname expansion. They work on marked text,
// a sequence of `struct Marked`, in which each byte has its origin.
#ifndef BACKTAB_LIBC_PATTERNS_WORD_FIELDS_H_
#define BACKTAB_LIBC_PATTERNS_WORD_FIELDS_H_

#include "buffers.h"

enum Origin {
  kLiteral,   // Unquoted input: it can be a wildcard.
  kExpanded,  // The result of an unquoted expansion: it can also separate fields.
  kQuoted,    // With a null byte, it only makes its field exist, as "" does.
  kBreak,     // The end of a field.
};

struct Marked {
  char origin, byte;
};

// Adds the bytes of `marked` from offset `start` to `text`. A pattern has the quoted ones escaped.
hidden void __unmark(const struct Text *marked, size_t start, bool as_pattern, struct Text *text);
hidden void __add_fields(const struct Text *marked, struct List *words);
// The default of IFS. Only -fglibc-behavior takes its value from the environment.
hidden const char *__field_separators(void);

#endif  // BACKTAB_LIBC_PATTERNS_WORD_FIELDS_H_
