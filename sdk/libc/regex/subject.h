// The text that regexec searches, and the three matchers.
#ifndef BACKTAB_LIBC_REGEX_SUBJECT_H_
#define BACKTAB_LIBC_REGEX_SUBJECT_H_

#include <regex.h>
#include <stddef.h>

#include "program.h"

struct Subject {
  const char *text;
  // Without REG_STARTEND, `end` is -1 and a NUL ends the text. Measuring it would make a loop over
  // all matches quadratic.
  regoff_t start, end;
  int flags;
};

// `code` is -1 beyond either end of the text.
struct Character {
  int code, size;
};

// Decodes a character that is not ASCII from at most `size` bytes.
struct Character __regex_decode(const char *bytes, size_t size);
// The character that ends at `position`, and does not begin before `limit`.
struct Character __regex_before(const struct Subject *, regoff_t position, regoff_t limit);
bool __regex_anchor_holds(const struct Program *, const struct Subject *, enum Anchor,
                          regoff_t position);

static inline bool IsEnd(const struct Subject *subject, regoff_t position) {
  return subject->end < 0 ? subject->text[position] == '\0' : position == subject->end;
}

static inline struct Character CharacterAt(const struct Subject *subject, regoff_t position) {
  if (IsEnd(subject, position)) return (struct Character){-1, 0};
  const unsigned char byte = subject->text[position];
  if (byte < 128) return (struct Character){byte, 1};
  return __regex_decode(subject->text + position, subject->end < 0 ? 4 : subject->end - position);
}

// The first position from `position` on at which a match may begin, or else the end.
static inline regoff_t NextStart(const struct Program *program, const struct Subject *subject,
                                 regoff_t position) {
  while (!IsEnd(subject, position) && !program->starts[(unsigned char)subject->text[position]])
    ++position;
  return position;
}

// Finds the leftmost longest match of a program. If `match` is null, it stops at any match. It
// takes a back-reference for any string, and then finds only a position before which no match
// starts.
int __regex_search(const struct Program *, const struct Subject *, regmatch_t *match);
// Given the result of the search in `groups[0]`, finds the other `count` - 1 groups.
int __regex_submatch(const struct Program *, const struct Subject *, int count, regmatch_t *groups);
// Does both for a program with back-references, trying the positions from `start` on.
int __regex_backtrack(const struct Program *, const struct Subject *, regoff_t start, int count,
                      regmatch_t *groups);

#endif  // BACKTAB_LIBC_REGEX_SUBJECT_H_
