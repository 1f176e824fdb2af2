// Decodes and classifies the characters of patterns and subjects.
#include <stdlib.h>

#include "../behavior/behavior.h"
#include "subject.h"

struct Character __regex_decode(const char *bytes, size_t size) {
  const unsigned char byte = *bytes;
  // As in musl's mbtowc, such bytes are surrogates, which are in no class and have no case.
  if (MB_CUR_MAX == 1) return (struct Character){0xdf00 + byte, 1};
  wchar_t code;
  const int length = mbtowc(&code, bytes, size);
  return length > 0 ? (struct Character){code, length} : (struct Character){kInvalidByte + byte, 1};
}

struct Character __regex_before(const struct Subject *subject, regoff_t position, regoff_t limit) {
  if (position == limit) return (struct Character){-1, 0};
  const char *end = subject->text + position;
  if ((unsigned char)end[-1] < 128) return (struct Character){end[-1], 1};
  for (int size = 2; size <= 4 && size <= position - limit; ++size) {
    const struct Character character = __regex_decode(end - size, size);
    if (character.size == size) return character;
  }
  return __regex_decode(end - 1, 1);
}

// As in glibc, an invalid byte counts as the character of Latin-1.
static bool IsInWord(int code) {
  return code == '_' || (code >= 0 && iswalnum(code & ~kInvalidByte));
}

bool __regex_anchor_holds(const struct Program *program, const struct Subject *subject,
                          enum Anchor anchor, regoff_t position) {
  const bool has_lines = program->flags & REG_NEWLINE;
  switch (anchor) {
    case kLineStart:
      if (position == 0) return !(subject->flags & REG_NOTBOL);
      return has_lines && subject->text[position - 1] == '\n';
    case kLineEnd:
      if (IsEnd(subject, position)) return !(subject->flags & REG_NOTEOL);
      return has_lines && subject->text[position] == '\n';
    case kSubjectStart:
      return position == 0;
    case kSubjectEnd:
      return IsEnd(subject, position);
    default:
      break;
  }
  const bool before = IsInWord(__regex_before(subject, position, 0).code);
  const bool after = IsInWord(CharacterAt(subject, position).code);
  if (before == after) return anchor == kNoWordBoundary;
  return anchor == kWordBoundary || anchor == (after ? kWordStart : kWordEnd);
}

static bool IsMember(const struct Program *program, const struct Set *set, int code) {
  for (int i = set->first_member; i < set->end_member; ++i) {
    const struct Member *member = &program->members[i];
    if (member->class ? iswctype(code, member->class) : member->low <= code && code <= member->high)
      return true;
  }
  return false;
}

static bool IsMemberInAnyCase(const struct Program *program, const struct Set *set, int code) {
  const int upper = (int)towupper(code);
  // glibc converts both the pattern and the subject to uppercase.
  if (__glibc_behavior) return IsMember(program, set, upper);
  const int lower = (int)towlower(code);
  return IsMember(program, set, code) ||
         ((int)towlower(upper) == code && IsMember(program, set, upper)) ||
         ((int)towupper(lower) == code && IsMember(program, set, lower));
}

bool __regex_accepts_wide(const struct Program *program, const struct Instruction *instruction,
                          int character) {
  if (character < 0) return false;
  const bool ignores_case = program->flags & REG_ICASE;
  if (instruction->operation == kCharacter) {
    if (ignores_case && __glibc_behavior) return (int)towupper(character) == instruction->value;
    return character == instruction->value || character == instruction->other;
  }
  if (character >= kInvalidByte) return false;
  const struct Set *set = &program->sets[instruction->value];
  return (ignores_case ? IsMemberInAnyCase : IsMember)(program, set, character) != set->negated;
}
