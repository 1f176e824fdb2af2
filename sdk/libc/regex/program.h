// A compiled regular expression: a Thompson NFA in the form of instructions.
#ifndef BACKTAB_LIBC_REGEX_PROGRAM_H_
#define BACKTAB_LIBC_REGEX_PROGRAM_H_

#include <stdbool.h>
#include <stdint.h>
#include <wctype.h>

// An instruction continues with the next one unless its comment says otherwise.
enum Operation {
  // These two consume a character.
  kCharacter,  // `value`, or its lowercase form `other`.
  kSet,        // `value` indexes `sets`.
  kAnchor,     // `value` is an Anchor.
  kReference,  // `value` is a group.
  kOpen,       // `value` is a group, and `other` the last group nested in it.
  kClose,      // `value` is a group.
  kEnd,        // Ends a subexpression that is not a group.
  kJump,       // Continues at the distance `value`.
  kSplit,      // Prefers the next instruction to the one at the distance `value`.
  kLoop,       // Prefers the instruction at the negative distance `value` to the next one.
  kMatch,
};

enum Anchor {
  kLineStart,
  kLineEnd,
  kSubjectStart,
  kSubjectEnd,
  kWordStart,
  kWordEnd,
  kWordBoundary,
  kNoWordBoundary,
};

struct Instruction {
  uint8_t operation;
  // For kSplit and kLoop: the iteration that they start must not be empty.
  bool must_advance;
  // The number of enclosing subexpressions that end with kClose or kEnd, which do not count their
  // own.
  int depth;
  int value, other;
  // A list of the instructions that branch to this one. It ends with -1.
  int first_source, next_source;
};

// A part of a bracket expression: a class, or else a range.
struct Member {
  wctype_t class;
  int low, high;
};

struct Set {
  // The final answer for each ASCII character. Only other characters need the members.
  uint32_t ascii[4];
  int first_member, end_member;
  bool negated;
};

struct Program {
  struct Instruction *code;
  struct Set *sets;
  struct Member *members;
  int size, set_count, member_count;
  int flags;
  int max_depth;
  // The highest group that has a back-reference, or 0.
  int max_reference;
  // Whether a match can begin only at the start of the subject.
  bool anchored;
  bool has_word_anchor;
  // The bytes at which a match may begin.
  bool starts[256];
};

// Added to a byte that is not part of a valid character.
enum { kInvalidByte = 0x40000000 };

static inline bool HasBit(const uint32_t *bits, unsigned index) {
  return bits[index / 32] >> index % 32 & 1;
}

static inline void SetBit(uint32_t *bits, unsigned index) { bits[index / 32] |= 1U << index % 32; }

bool __regex_accepts_wide(const struct Program *, const struct Instruction *, int character);

// Whether a kCharacter or kSet consumes `character`, which is negative at the end of the subject.
static inline bool Accepts(const struct Program *program, const struct Instruction *instruction,
                           int character) {
  if ((unsigned)character >= 128) return __regex_accepts_wide(program, instruction, character);
  if (instruction->operation == kSet)
    return HasBit(program->sets[instruction->value].ascii, character);
  return character == instruction->value || character == instruction->other;
}

#endif  // BACKTAB_LIBC_REGEX_PROGRAM_H_
