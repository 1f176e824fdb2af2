// Parses basic and extended regular expressions with GNU's extensions, without recursion.
#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "../behavior/behavior.h"
#include "compiler.h"

static bool IsExtended(const struct Compiler *compiler) {
  return compiler->program->flags & REG_EXTENDED;
}

// Consumes one of `(){}|+?*`. In a basic expression, all but `*` have a backslash.
static bool TakeOperator(struct Compiler *compiler, char symbol) {
  const bool is_escaped = !IsExtended(compiler) && symbol != '*';
  if ((is_escaped && *compiler->next != '\\') || compiler->next[is_escaped] != symbol) return false;
  compiler->next += 1 + is_escaped;
  return true;
}

static int EmitLiteral(struct Compiler *compiler, int code) {
  if (!(compiler->program->flags & REG_ICASE)) return Emit(compiler, kCharacter, code, code);
  const int upper = (int)towupper(code);
  if (!__glibc_behavior) return Emit(compiler, kCharacter, upper, (int)towlower(code));
  return Emit(compiler, kCharacter, upper, upper < 128 ? tolower(upper) : upper);
}

// `\w`, `\s`, `\d`, and their complements in uppercase.
static int EmitClassEscape(struct Compiler *compiler, char letter) {
  const char lower = (char)tolower(letter);
  const char *text = lower == 'w' ? "^[:alnum:]_]" : lower == 's' ? "^[:space:]]" : "^[:digit:]]";
  if (letter == lower) ++text;
  const int error = __regex_bracket(compiler, &text);
  struct Program *program = compiler->program;
  // glibc's `\W` ignores REG_NEWLINE.
  if (!error && letter == 'W' && __glibc_behavior)
    SetBit(program->sets[program->set_count - 1].ascii, '\n');
  return error;
}

// musl's `\xHH` and `\x{HHHH}`, which ignore REG_ICASE.
static int ParseHexEscape(struct Compiler *compiler) {
  const bool has_braces = *compiler->next == '{';
  compiler->next += has_braces;
  int code = 0;
  for (int digits = has_braces ? 8 : 2; digits > 0 && code <= 0x10ffff && isxdigit(*compiler->next);
       --digits) {
    const char digit = *compiler->next++;
    code = code * 16 + (isdigit(digit) ? digit - '0' : tolower(digit) - 'a' + 10);
  }
  if (has_braces && *compiler->next++ != '}') return REG_EBRACE;
  return Emit(compiler, kCharacter, code, code);
}

static int EmitReference(struct Compiler *compiler, int group) {
  if (!(compiler->complete >> group & 1)) {
    if (__glibc_behavior || !IsExtended(compiler)) return REG_ESUBREG;
    // musl takes this for a digit.
    return EmitLiteral(compiler, '0' + group);
  }
  if (group > compiler->program->max_reference) compiler->program->max_reference = group;
  return Emit(compiler, kReference, group, 0);
}

static int ParseEscape(struct Compiler *compiler) {
  // In the order of enum Anchor, from kSubjectStart on.
  static const char kAnchors[] = "`'<>bB";
  static const char kControls[] = "tnrfae";
  const int code = ReadCharacter(&compiler->next);
  if (code == '\0') return REG_EESCAPE;
  if (code >= 128) return EmitLiteral(compiler, code);
  if (code >= '1' && code <= '9') return EmitReference(compiler, code - '0');
  const char *found = strchr(kAnchors, code);
  // musl has only the anchors of words.
  if (found && (__glibc_behavior || (code != '`' && code != '\'')))
    return Emit(compiler, kAnchor, kSubjectStart + (int)(found - kAnchors), 0);
  if (strchr(__glibc_behavior ? "wWsS" : "wWsSdD", code))
    return EmitClassEscape(compiler, (char)code);
  if (__glibc_behavior) return EmitLiteral(compiler, code);
  if (code == 'x') return ParseHexEscape(compiler);
  found = strchr(kControls, code);
  return EmitLiteral(compiler, found ? "\t\n\r\f\a\033"[found - kControls] : code);
}

static int ParseAtom(struct Compiler *compiler, bool starts_branch) {
  const bool extended = IsExtended(compiler);
  if (TakeOperator(compiler, '{')) return REG_BADRPT;
  const int code = ReadCharacter(&compiler->next);
  const char *next = compiler->next;
  switch (code) {
    case '[':
      return __regex_bracket(compiler, &compiler->next);
    case '.':
      return __regex_any(compiler);
    case '\\':
      return ParseEscape(compiler);
    case '^':
      if (extended || starts_branch) return Emit(compiler, kAnchor, kLineStart, 0);
      break;
    case '$':
      if (extended || next[0] == '\0' || (next[0] == '\\' && (next[1] == ')' || next[1] == '|')))
        return Emit(compiler, kAnchor, kLineEnd, 0);
      break;
    case '*':
    case '+':
    case '?':
      if (extended) return REG_BADRPT;
      break;
    default:
      break;
  }
  return EmitLiteral(compiler, code);
}

// Returns -1 without digits, and more than RE_DUP_MAX for any number that is too large.
static int ParseCount(struct Compiler *compiler) {
  int count = -1;
  for (; isdigit(*compiler->next); ++compiler->next) {
    if (count <= RE_DUP_MAX) count = (count < 0 ? 0 : count * 10) + *compiler->next - '0';
  }
  return count;
}

static int ParseBounds(struct Compiler *compiler, int *min, int *max) {
  *min = *max = ParseCount(compiler);
  if (*compiler->next == ',') {
    ++compiler->next;
    if (*min < 0) *min = 0;
    *max = ParseCount(compiler);
  }
  if (!TakeOperator(compiler, '}')) {
    for (; *compiler->next != '\0'; ++compiler->next) {
      if (*compiler->next == ',' || TakeOperator(compiler, '}')) return REG_BADBR;
      if (compiler->next[0] == '\\' && compiler->next[1] != '\0') ++compiler->next;
    }
    return REG_EBRACE;
  }
  if (*min < 0 || (*max >= 0 && *max < *min)) return REG_BADBR;
  return *min > RE_DUP_MAX || *max > RE_DUP_MAX ? REG_ESIZE : 0;
}

// Applies the operators that follow to the code from `start` on.
static int ParseRepetitions(struct Compiler *compiler, int start) {
  const struct Instruction *atom = &compiler->program->code[start];
  // glibc never repeats an anchor. In an extended expression it fails, and musl does not.
  if (atom->operation == kAnchor && (__glibc_behavior || !IsExtended(compiler))) return 0;
  for (bool is_first = true;; is_first = false) {
    const bool is_allowed = is_first || IsExtended(compiler) || !__glibc_behavior;
    int min = 0, max = -1, error = 0;
    if (TakeOperator(compiler, '+')) {
      min = 1;
    } else if (TakeOperator(compiler, '?')) {
      max = 1;
    } else if (TakeOperator(compiler, '{')) {
      error = is_allowed ? ParseBounds(compiler, &min, &max) : REG_BADRPT;
    } else if (TakeOperator(compiler, '*')) {
      if (!is_allowed) error = REG_BADRPT;
    } else {
      return 0;
    }
    if (!error) error = __regex_repeat(compiler, start, min, max);
    if (error) return error;
  }
}

static int BeginAlternatives(struct Compiler *compiler) {
  if (__regex_reserve((void *)&compiler->frames, &compiler->frame_capacity, compiler->depth + 1,
                      sizeof(struct Frame)))
    return REG_ESPACE;
  const int start = compiler->program->size;
  compiler->frames[compiler->depth] = (struct Frame){.group = compiler->group_count,
                                                     .start = start,
                                                     .branch = start,
                                                     .last_jump = -1,
                                                     .complete_before = compiler->complete};
  return 0;
}

static int NextAlternative(struct Compiler *compiler) {
  struct Program *program = compiler->program;
  struct Frame *frame = &compiler->frames[compiler->depth];
  frame->complete_inside |= compiler->complete;
  compiler->complete = frame->complete_before;
  if (__regex_insert(compiler, frame->branch, kSplit, program->size - frame->branch + 2, 0) ||
      Emit(compiler, kJump, frame->last_jump, 0))
    return REG_ESPACE;
  frame->last_jump = program->size - 1;
  frame->branch = program->size;
  return 0;
}

// glibc tries an empty first alternative after the second one, so this turns `|x` into `x?`.
// `first` is the kSplit of the empty alternative, and `end` follows the last alternative.
static void DeferEmptyAlternative(struct Instruction *first, const struct Instruction *end,
                                  bool second_is_last) {
  struct Instruction *second = first + 2;
  first[1].value = 1;
  if (second_is_last) {
    first->value = (int)(end - first);
  } else {
    first->value = 2 + second->value;
    second->value = (int)(end - second);
  }
}

static void EndAlternatives(struct Compiler *compiler) {
  struct Program *program = compiler->program;
  const struct Frame *frame = &compiler->frames[compiler->depth];
  compiler->complete |= frame->complete_inside;
  bool first_is_empty = false;
  for (int pc = frame->last_jump; pc >= 0;) {
    const int previous = program->code[pc].value;
    program->code[pc].value = program->size - pc;
    first_is_empty = pc == frame->start + 1;
    pc = previous;
  }
  if (first_is_empty && __glibc_behavior) {
    DeferEmptyAlternative(program->code + frame->start, program->code + program->size,
                          frame->last_jump == frame->start + 1);
  }
}

static int OpenGroup(struct Compiler *compiler) {
  if (Emit(compiler, kOpen, ++compiler->group_count, 0)) return REG_ESPACE;
  ++compiler->depth;
  return BeginAlternatives(compiler);
}

// For musl, concatenation associates to the left: in `(a|ab)(c|bcd)(d*)`, the first two groups
// together are as long as possible. So the branch up to here becomes a subexpression.
static int EncloseBranch(struct Compiler *compiler) {
  struct Program *program = compiler->program;
  for (int pc = compiler->frames[compiler->depth].branch; pc < program->size; ++pc)
    ++program->code[pc].depth;
  return Emit(compiler, kEnd, 0, 0);
}

static int CloseGroup(struct Compiler *compiler) {
  if (compiler->depth == 0) return REG_EPAREN;
  EndAlternatives(compiler);
  const struct Frame *frame = &compiler->frames[compiler->depth--];
  const int open = frame->start - 1;
  compiler->program->code[open].other = compiler->group_count;
  if (frame->group <= 9) compiler->complete |= 1U << frame->group;
  if (Emit(compiler, kClose, frame->group, 0)) return REG_ESPACE;
  const int error = ParseRepetitions(compiler, open);
  if (error || __glibc_behavior) return error;
  // At either end of the pattern, that would change nothing.
  return open == 0 || *compiler->next == '\0' ? 0 : EncloseBranch(compiler);
}

static int Parse(struct Compiler *compiler) {
  int error = BeginAlternatives(compiler);
  while (!error && *compiler->next != '\0') {
    if (TakeOperator(compiler, '(')) {
      error = OpenGroup(compiler);
    } else if (TakeOperator(compiler, '|')) {
      error = NextAlternative(compiler);
    } else if ((compiler->depth > 0 || !IsExtended(compiler)) && TakeOperator(compiler, ')')) {
      error = CloseGroup(compiler);
    } else {
      const int start = compiler->program->size;
      error = ParseAtom(compiler, start == compiler->frames[compiler->depth].branch);
      if (!error) error = ParseRepetitions(compiler, start);
    }
  }
  if (error) return error;
  if (compiler->depth > 0) return REG_EPAREN;
  EndAlternatives(compiler);
  return __regex_finish(compiler);
}

int regcomp(regex_t *restrict result, const char *restrict pattern, int flags) {
  struct Program *program = result->__opaque = calloc(1, sizeof *program);
  if (!program) return REG_ESPACE;
  program->flags = flags;
  struct Compiler compiler = {.program = program, .next = pattern};
  const int error = Parse(&compiler);
  free(compiler.frames);
  result->re_nsub = compiler.group_count;
  if (error) regfree(result);
  return error;
}

// As in glibc, this is harmless after a failed regcomp or another regfree.
void regfree(regex_t *pattern) {
  struct Program *program = pattern->__opaque;
  if (!program) return;
  free(program->code);
  free(program->sets);
  free(program->members);
  free(program);
  pattern->__opaque = NULL;
}
