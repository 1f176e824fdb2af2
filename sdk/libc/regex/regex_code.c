// Generates the instructions of a program. Branches are relative, so code can be moved and copied.
#include <stdlib.h>
#include <string.h>

#include "../behavior/behavior.h"
#include "compiler.h"

// Nested bounds multiply, so a short pattern could otherwise take all memory.
enum { kMaxElements = 1 << 22 };

int __regex_reserve(void *pointer, int *capacity, int64_t count, size_t element_size) {
  if (count <= *capacity) return 0;
  if (count > kMaxElements) return REG_ESPACE;
  const int new_capacity = (int)(count + count / 2 + 4);
  void *array = realloc(*(void **)pointer, new_capacity * element_size);
  if (!array) return REG_ESPACE;
  *(void **)pointer = array;
  *capacity = new_capacity;
  return 0;
}

static int ReserveCode(struct Compiler *compiler, int64_t count) {
  return __regex_reserve((void *)&compiler->program->code, &compiler->code_capacity, count,
                         sizeof(struct Instruction));
}

int __regex_insert(struct Compiler *compiler, int pc, enum Operation operation, int value,
                   int other) {
  struct Program *program = compiler->program;
  if (ReserveCode(compiler, program->size + 1)) return REG_ESPACE;
  struct Instruction *place = &program->code[pc];
  memmove(place + 1, place, (program->size++ - pc) * sizeof *place);
  *place = (struct Instruction){
      .operation = operation, .depth = compiler->depth, .value = value, .other = other};
  return 0;
}

static void AppendBranch(struct Compiler *compiler, enum Operation operation, int distance,
                         bool must_advance) {
  struct Program *program = compiler->program;
  program->code[program->size++] = (struct Instruction){.operation = operation,
                                                        .must_advance = must_advance,
                                                        .depth = compiler->depth,
                                                        .value = distance};
}

static void AppendBody(struct Program *program, const struct Instruction *body, int length) {
  for (int i = 0; i < length; ++i) {
    program->code[program->size] = body[i];
    program->code[program->size++].depth += length > 1;
  }
}

// An iteration beyond the minimum must not be empty, unless it is the only one.
static void AppendIterations(struct Compiler *compiler, const struct Instruction *body, int length,
                             int min, int max) {
  struct Program *program = compiler->program;
  const bool may_be_empty = length > 1;
  for (int i = 0; i < min; ++i) AppendBody(program, body, length);
  const int optional = max - min;
  if (max < 0) {
    if (min == 0) {
      AppendBranch(compiler, kSplit, length + 2, false);
      AppendBody(program, body, length);
    }
    AppendBranch(compiler, kLoop, -length, may_be_empty);
  } else if (__glibc_behavior && may_be_empty) {
    // glibc prefers more iterations to longer ones, as in `((x)?x)?`.
    for (int i = optional; i > 0; --i)
      AppendBranch(compiler, kSplit, i * (length + 1), i == 1 && min > 0);
    for (int i = 0; i < optional; ++i) AppendBody(program, body, length);
  } else {
    for (int i = min; i < max; ++i) {
      AppendBranch(compiler, kSplit, (max - i) * (length + 1), may_be_empty && i > 0);
      AppendBody(program, body, length);
    }
  }
}

int __regex_repeat(struct Compiler *compiler, int start, int min, int max) {
  struct Program *program = compiler->program;
  const int last = program->code[program->size - 1].operation;
  const bool is_character = program->size == start + 1 && last <= kSet;
  // The matchers detect an empty iteration at its kClose or kEnd.
  if (!is_character && last != kClose && last != kEnd && Emit(compiler, kEnd, 0, 0))
    return REG_ESPACE;

  const int length = program->size - start;
  const int64_t end = start + (int64_t)((max > min ? max : min) + 1) * (length + 1) + 2;
  if (ReserveCode(compiler, end + length)) return REG_ESPACE;
  const struct Instruction *body =
      memcpy(program->code + end, program->code + start, length * sizeof *body);
  program->size = start;
  // The preferred branches already make a repeated character as long as possible, so the matchers
  // need not track its end.
  const bool is_tracked = !is_character || max == 0;
  compiler->depth += is_tracked;
  AppendIterations(compiler, body, length, min, max);
  compiler->depth -= is_tracked;
  return is_tracked ? Emit(compiler, kEnd, 0, 0) : 0;
}

static void AddStarts(struct Program *program, const struct Instruction *instruction) {
  if (instruction->operation == kCharacter) {
    if (instruction->value < 128) program->starts[instruction->value] = true;
    if (instruction->other < 128) program->starts[instruction->other] = true;
    return;
  }
  for (int byte = 0; byte < 128; ++byte) {
    if (instruction->operation != kSet || Accepts(program, instruction, byte))
      program->starts[byte] = true;
  }
}

// A back-reference that is reached before any character is empty.
static void FindStarts(struct Program *program) {
  // Skipping other bytes could stop inside a character.
  memset(program->starts + 128, true, 128);
  // Loops lead to nothing new, so one pass finds all that is reachable without consuming.
  for (int pc = 0, falls_through = true; pc < program->size; ++pc) {
    struct Instruction *instruction = &program->code[pc];
    if (!falls_through && !instruction->first_source) continue;
    const int operation = instruction->operation;
    if (operation <= kSet || operation == kMatch) AddStarts(program, instruction);
    // Until the lists of sources are built, this field marks the targets of reachable branches.
    if (operation == kJump || operation == kSplit)
      instruction[instruction->value].first_source = true;
    falls_through = operation > kSet && operation != kJump;
  }
}

int __regex_finish(struct Compiler *compiler) {
  if (Emit(compiler, kMatch, 0, 0)) return REG_ESPACE;
  struct Program *program = compiler->program;
  struct Instruction *code = program->code;
  FindStarts(program);

  for (int pc = 0; pc < program->size; ++pc) code[pc].first_source = -1;
  for (int pc = 0; pc < program->size; ++pc) {
    if (code[pc].depth >= program->max_depth) program->max_depth = code[pc].depth + 1;
    if (code[pc].operation == kAnchor && code[pc].value >= kWordStart)
      program->has_word_anchor = true;
    if (code[pc].operation < kJump || code[pc].operation == kMatch) continue;
    struct Instruction *target = &code[pc + code[pc].value];
    code[pc].next_source = target->first_source;
    target->first_source = pc;
  }

  while (code->operation == kOpen) ++code;
  program->anchored = code->operation == kAnchor &&
                      (code->value == kSubjectStart ||
                       (code->value == kLineStart && !(program->flags & REG_NEWLINE)));
  return 0;
}
