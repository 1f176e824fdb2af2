// The state of regcomp. Functions that return an int return 0 or an error of regcomp.
#ifndef BACKTAB_LIBC_REGEX_COMPILER_H_
#define BACKTAB_LIBC_REGEX_COMPILER_H_

#include "subject.h"

// An open group, or the whole pattern.
struct Frame {
  int group;
  // Where its first and its current alternative begin.
  int start, branch;
  // The kJump that ends the previous alternative, or -1. Its value is the one before.
  int last_jump;
  // One bit for each of the groups 1 to 9 that was complete before it, or in earlier alternatives.
  unsigned complete_before, complete_inside;
};

struct Compiler {
  struct Program *program;
  // The rest of the pattern.
  const char *next;
  struct Frame *frames;
  int depth, group_count;
  // One bit for each group to which a back-reference is valid here.
  unsigned complete;
  int code_capacity, set_capacity, member_capacity, frame_capacity;
};

// Makes room for `count` elements in the array to which `pointer` points.
int __regex_reserve(void *pointer, int *capacity, int64_t count, size_t element_size);
// Inserts an instruction of the current depth in front of `pc`.
int __regex_insert(struct Compiler *, int pc, enum Operation, int value, int other);
// Repeats the code from `start` on. `max` is -1 if there is no limit.
int __regex_repeat(struct Compiler *, int start, int min, int max);
// Ends the program, and derives what the matchers need from its code.
int __regex_finish(struct Compiler *);

// Compiles the bracket expression after a `[`, and advances `*text` beyond it.
int __regex_bracket(struct Compiler *, const char **text);
// Compiles `.`.
int __regex_any(struct Compiler *);

static inline int Emit(struct Compiler *compiler, enum Operation operation, int value, int other) {
  return __regex_insert(compiler, compiler->program->size, operation, value, other);
}

static inline int ReadCharacter(const char **text) {
  if ((unsigned char)**text < 128) return *(*text)++;
  const struct Character character = __regex_decode(*text, 4);
  *text += character.size;
  return character.code;
}

#endif  // BACKTAB_LIBC_REGEX_COMPILER_H_
