// When a character leaves a matcher's state unchanged, so does every neighbour that the tested
// instructions treat alike. Skipping such a run makes `.*` and `[a-z]+` cost one test per byte.
#ifndef BACKTAB_LIBC_REGEX_RUN_H_
#define BACKTAB_LIBC_REGEX_RUN_H_

#include "subject.h"

// The ASCII characters that continue a run.
struct Run {
  uint32_t ascii[4];
};

// Anchors must not tell the positions of a run apart, so a run neither contains nor touches a
// newline.
static inline bool CanStartRun(const struct Program *program, const struct Subject *subject,
                               regoff_t position, int character) {
  return (unsigned)character < 128 && !program->has_word_anchor &&
         subject->text[position - 1] != '\n' && subject->text[position] != '\n';
}

static inline struct Run NewRun(void) { return (struct Run){{~(1U << '\n' | 1U), ~0U, ~0U, ~0U}}; }

// Keeps the characters that `instruction` treats like `character`.
static inline void NarrowRun(struct Run *run, const struct Program *program,
                             const struct Instruction *instruction, int character) {
  uint32_t literal[4] = {0};
  const uint32_t *accepted = literal;
  if (instruction->operation == kSet) {
    accepted = program->sets[instruction->value].ascii;
  } else {
    if (instruction->value < 128) SetBit(literal, instruction->value);
    if (instruction->other < 128) SetBit(literal, instruction->other);
  }
  const uint32_t inversion = HasBit(accepted, character) ? 0 : ~0U;
  for (int i = 0; i < 4; ++i) run->ascii[i] &= accepted[i] ^ inversion;
}

static inline bool IsInRun(const struct Run *run, unsigned char byte) {
  return byte < 128 && HasBit(run->ascii, byte);
}

#endif  // BACKTAB_LIBC_REGEX_RUN_H_
