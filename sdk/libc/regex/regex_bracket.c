// Compiles bracket expressions. Every locale collates by code point, so a collating symbol or an
// equivalence class is a single character.
#include <string.h>

#include "../behavior/behavior.h"
#include "compiler.h"

static int ReadClass(const char *name, size_t length, bool uppercase, struct Member *member) {
  char copy[sizeof "xdigit"] = {0};
  if (length >= sizeof copy) return REG_ECTYPE;
  memcpy(copy, name, length);
  const bool has_case = strcmp(copy, "lower") == 0 || strcmp(copy, "upper") == 0;
  member->class = wctype(uppercase && has_case ? "alpha" : copy);
  return member->class ? 0 : REG_ECTYPE;
}

// One character, `[.x.]`, `[=x=]` or `[:name:]`.
struct Element {
  // The punctuation after the `[`, or 0.
  char kind;
  const char *name;
  size_t length;
};

static int ReadElement(const char **text, struct Element *element) {
  const char *start = *text;
  if (start[0] != '[' || (start[1] != '.' && start[1] != '=' && start[1] != ':')) {
    if (*start == '\0') return REG_EBRACK;
    ReadCharacter(text);
    *element = (struct Element){0, start, *text - start};
    return 0;
  }
  const char *end = start + 2;
  for (; end[0] != start[1] || end[1] != ']'; ++end) {
    if (*end == '\0') return REG_EBRACK;
  }
  *element = (struct Element){start[1], start + 2, end - start - 2};
  *text = end + 2;
  return 0;
}

static bool CanBoundRange(struct Element element) {
  return element.kind != ':' && element.kind != '=';
}

// Returns -1 unless the element names exactly one character.
static int CodeOf(struct Element element, bool uppercase) {
  const char *end = element.name;
  const int code = ReadCharacter(&end);
  if (end != element.name + element.length) return -1;
  return uppercase ? (int)towupper(code) : code;
}

static int ReadMember(const char **text, bool is_first, bool uppercase, struct Member *member) {
  const char *start = *text;
  // musl lets a range begin with a hyphen anywhere, as in `[a-z--@]`.
  if (start[0] == '-' && !is_first && start[1] != ']' &&
      (__glibc_behavior || start[1] != '-' || start[2] == ']'))
    return REG_ERANGE;
  struct Element low;
  if (ReadElement(text, &low)) return REG_EBRACK;
  if (low.kind == ':') return ReadClass(low.name, low.length, uppercase, member);
  struct Element high = low;
  if (CanBoundRange(low) && **text == '-' && (*text)[1] != ']') {
    ++*text;
    if (ReadElement(text, &high)) return REG_EBRACK;
    if (!CanBoundRange(high)) return REG_ERANGE;
  }
  member->low = CodeOf(low, uppercase);
  member->high = CodeOf(high, uppercase);
  if (member->low < 0 || member->high < 0) return REG_ECOLLATE;
  return member->low <= member->high ? 0 : REG_ERANGE;
}

static void AddAscii(struct Set *set, struct Member member) {
  for (int code = member.low; code < 128 && (member.class || code <= member.high); ++code) {
    if (!member.class || iswctype(code, member.class)) SetBit(set->ascii, code);
  }
}

static void FoldAscii(struct Set *set) {
  const uint32_t letters = 0x07fffffe;
  uint32_t *upper = &set->ascii['A' / 32], *lower = &set->ascii['a' / 32];
  // glibc converts the subject to uppercase, so a range's lowercase letters do not count.
  if (!__glibc_behavior) *upper |= *lower & letters;
  *lower = (*lower & ~letters) | (*upper & letters);
}

static int EmitSet(struct Compiler *compiler, struct Set set) {
  struct Program *program = compiler->program;
  if (set.negated) {
    if (program->flags & REG_NEWLINE) SetBit(set.ascii, '\n');
    for (int i = 0; i < 4; ++i) set.ascii[i] = ~set.ascii[i];
  }
  if (__regex_reserve((void *)&program->sets, &compiler->set_capacity, program->set_count + 1,
                      sizeof set))
    return REG_ESPACE;
  program->sets[program->set_count] = set;
  return Emit(compiler, kSet, program->set_count++, 0);
}

int __regex_bracket(struct Compiler *compiler, const char **text) {
  struct Program *program = compiler->program;
  const bool ignores_case = program->flags & REG_ICASE;
  struct Set set = {.first_member = program->member_count, .negated = **text == '^'};
  *text += set.negated;
  if (**text == '\0') return __glibc_behavior ? REG_BADPAT : REG_EBRACK;
  for (bool is_first = true; is_first || **text != ']'; is_first = false) {
    struct Member member = {0};
    const int error = ReadMember(text, is_first, ignores_case && __glibc_behavior, &member);
    if (error) return error;
    if (__regex_reserve((void *)&program->members, &compiler->member_capacity,
                        program->member_count + 1, sizeof member))
      return REG_ESPACE;
    program->members[program->member_count++] = member;
    AddAscii(&set, member);
  }
  ++*text;
  set.end_member = program->member_count;
  if (ignores_case) FoldAscii(&set);
  return EmitSet(compiler, set);
}

int __regex_any(struct Compiler *compiler) {
  struct Set set = {.negated = true};
  if (__glibc_behavior) SetBit(set.ascii, '\0');
  return EmitSet(compiler, set);
}
