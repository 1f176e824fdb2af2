// Finds the groups of a known match, in time linear in its length.
//
// The NFA runs backward from the end of the match, and keeps for each instruction the best path
// from there to the end. Paths then meet only at branches, where the choice is local. glibc takes
// the preferred branch whenever it leads to the end. By default, the enclosing subexpressions are
// maximized first, from the outermost on.
#include <stdlib.h>
#include <string.h>

#include "../behavior/behavior.h"
#include "run.h"

// A path is an array of offsets: the ends of the enclosing subexpressions by depth, and then the
// start and the end of each group from 1 on. The last iteration comes first, so the first value of
// a group stays.
enum { kUnset = -1, kNotInLastIteration = -2 };

struct State {
  // The best path, if `reached` is the current position.
  const regoff_t *path;
  regoff_t reached;
  // For kLoop, the last position at which another iteration was possible.
  regoff_t repeats;
};

// A consuming instruction, and the path that follows it.
struct Step {
  int pc;
  const regoff_t *path;
};

struct Matcher {
  const struct Program *program;
  const struct Subject *subject;
  int group_count, width;
  regoff_t position;
  struct State *states;
  // Room for one path per instruction. Consecutive characters alternate between two such areas.
  regoff_t *paths;
  // The instructions to evaluate, and the highest word that may have one.
  uint32_t *pending;
  int top;
  // The consuming instructions that the paths have reached.
  int *waiting;
  int waiting_count;
  // Those that consumed the character at the current position.
  struct Step *steps;
  int step_count;
};

static inline const regoff_t *PathAt(const struct Matcher *matcher, int pc) {
  return matcher->states[pc].reached == matcher->position ? matcher->states[pc].path : NULL;
}

static inline regoff_t *OwnPath(const struct Matcher *matcher, int pc) {
  // NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm): `paths` is part of a checked allocation.
  return matcher->paths + (size_t)pc * matcher->width;
}

static inline regoff_t *Copy(const struct Matcher *matcher, int pc, const regoff_t *path) {
  regoff_t *copy = OwnPath(matcher, pc);
  for (int i = 0, width = matcher->width; i < width; ++i) copy[i] = path[i];
  return copy;
}

static inline void Schedule(struct Matcher *matcher, int pc) {
  SetBit(matcher->pending, pc);
  if (pc / 32 > matcher->top) matcher->top = pc / 32;
}

static inline bool Advances(const struct Matcher *matcher, const struct Instruction *branch,
                            const regoff_t *path) {
  return !branch->must_advance || path[branch->depth] > matcher->position;
}

// Records the best path from `pc`, and schedules the instructions that lead there.
static inline void Reach(struct Matcher *matcher, int pc, const regoff_t *path) {
  const struct Instruction *code = matcher->program->code;
  const bool is_new = matcher->states[pc].reached != matcher->position;
  matcher->states[pc].path = path;
  matcher->states[pc].reached = matcher->position;
  if (pc > 0 && code[pc - 1].operation <= kSet) {
    if (is_new) matcher->waiting[matcher->waiting_count++] = pc - 1;
  } else if (pc > 0 && code[pc - 1].operation != kJump) {
    Schedule(matcher, pc - 1);
  }
  for (int source = code[pc].first_source; source >= 0; source = code[source].next_source) {
    if (code[source].operation == kLoop) {
      // Once per position is enough, and ends the cycle of a body that can be empty.
      if (matcher->states[source].repeats == matcher->position ||
          !Advances(matcher, &code[source], path))
        continue;
      matcher->states[source].repeats = matcher->position;
      Copy(matcher, source, path);
    }
    Schedule(matcher, source);
  }
}

static inline const regoff_t *Choose(const regoff_t *preferred, const regoff_t *other, int depth) {
  if (!preferred) return other;
  if (!other || __glibc_behavior) return preferred;
  for (int i = 0; i < depth; ++i) {
    if (preferred[i] != other[i]) return preferred[i] > other[i] ? preferred : other;
  }
  return preferred;
}

static const regoff_t *Mark(const struct Matcher *matcher, int pc, const regoff_t *next) {
  const struct Instruction *instruction = &matcher->program->code[pc];
  regoff_t *path = Copy(matcher, pc, next);
  if (instruction->operation != kOpen) path[instruction->depth] = matcher->position;
  if (instruction->operation == kEnd || instruction->value >= matcher->group_count) return path;

  regmatch_t *group = (regmatch_t *)(path + matcher->program->max_depth) + instruction->value - 1;
  if (instruction->operation == kClose) {
    if (group->rm_eo == kUnset) group->rm_eo = matcher->position;
  } else if (group->rm_so == kUnset) {
    group->rm_so = matcher->position;
    // glibc reports a nested group even if it matched only in an earlier iteration.
    if (__glibc_behavior) return path;
    for (int i = instruction->value + 1; i <= instruction->other && i < matcher->group_count; ++i) {
      if ((++group)->rm_so == kUnset) group->rm_so = group->rm_eo = kNotInLastIteration;
    }
  }
  return path;
}

static inline const regoff_t *Evaluate(const struct Matcher *matcher, int pc) {
  const struct Instruction *instruction = &matcher->program->code[pc];
  const regoff_t *next = PathAt(matcher, pc + 1);
  switch (instruction->operation) {
    case kAnchor:
      return __regex_anchor_holds(matcher->program, matcher->subject, instruction->value,
                                  matcher->position)
                 ? next
                 : NULL;
    case kJump:
      return PathAt(matcher, pc + instruction->value);
    case kSplit:
      if (next && !Advances(matcher, instruction, next)) next = NULL;
      return Choose(next, PathAt(matcher, pc + instruction->value), instruction->depth);
    case kLoop:
      if (matcher->states[pc].repeats != matcher->position) return next;
      return Choose(OwnPath(matcher, pc), next, instruction->depth);
    default:
      return Mark(matcher, pc, next);
  }
}

// Takes the highest instruction first, because all but kLoop depend only on higher ones.
static void EvaluatePending(struct Matcher *matcher) {
  while (matcher->top >= 0) {
    uint32_t *word = &matcher->pending[matcher->top];
    if (*word == 0) {
      --matcher->top;
      continue;
    }
    const int bit = 31 - __builtin_clz(*word), pc = matcher->top * 32 + bit;
    *word ^= 1U << bit;
    const regoff_t *path = Evaluate(matcher, pc);
    if (path) Reach(matcher, pc, path);
  }
}

static bool AreEqual(const struct Matcher *matcher, struct Step a, struct Step b) {
  if (a.pc != b.pc) return false;
  for (int i = 0; i < matcher->width; ++i) {
    if (a.path[i] != b.path[i]) return false;
  }
  return true;
}

// The position of the first character of the run that ends at the current position.
static regoff_t FirstOfRun(const struct Matcher *matcher, regoff_t limit) {
  const struct Program *program = matcher->program;
  const char *text = matcher->subject->text;
  regoff_t position = matcher->position - 1;
  struct Run run = NewRun();
  for (int i = 0; i < matcher->waiting_count; ++i)
    NarrowRun(&run, program, &program->code[matcher->waiting[i]], text[position]);
  while (position > limit && IsInRun(&run, text[position - 1])) --position;
  return position;
}

// Moves the paths over the previous character.
static void StepBack(struct Matcher *matcher, regoff_t limit) {
  const struct Program *program = matcher->program;
  const struct Character character = __regex_before(matcher->subject, matcher->position, limit);
  int count = 0;
  bool is_unchanged = true;
  for (int i = 0; i < matcher->waiting_count; ++i) {
    const int pc = matcher->waiting[i];
    if (!Accepts(program, &program->code[pc], character.code)) continue;
    const struct Step step = {pc, Copy(matcher, pc, matcher->states[pc + 1].path)};
    is_unchanged = is_unchanged && count < matcher->step_count &&
                   AreEqual(matcher, step, matcher->steps[count]);
    matcher->steps[count++] = step;
  }
  if (is_unchanged && count == matcher->step_count &&
      CanStartRun(program, matcher->subject, matcher->position, character.code)) {
    matcher->position = FirstOfRun(matcher, limit);
  } else {
    matcher->position -= character.size;
  }
  matcher->step_count = count;
  matcher->waiting_count = 0;
  for (int i = 0; i < count; ++i) Reach(matcher, matcher->steps[i].pc, matcher->steps[i].path);
}

int __regex_submatch(const struct Program *program, const struct Subject *subject, int count,
                     regmatch_t *groups) {
  const size_t size = program->size, words = size / 32 + 1;
  const int width = program->max_depth + 2 * (count - 1);
  const uint64_t bytes = size * (sizeof(struct State) + sizeof(struct Step) + sizeof(int) +
                                 2ULL * width * sizeof(regoff_t)) +
                         words * sizeof(uint32_t);
  struct State *states = bytes < PTRDIFF_MAX ? malloc(bytes) : NULL;
  if (!states) return REG_ESPACE;
  struct Step *steps = (struct Step *)(states + size);
  int *waiting = (int *)(steps + size);
  regoff_t *paths = (regoff_t *)(waiting + size);
  uint32_t *pending = (uint32_t *)(paths + 2 * size * width);
  // No position is -1.
  memset(states, -1, size * sizeof *states);
  memset(pending, 0, words * sizeof *pending);
  struct Matcher matcher = {.program = program,
                            .subject = subject,
                            .group_count = count,
                            .width = width,
                            .position = groups[0].rm_eo,
                            .states = states,
                            .paths = paths,
                            .pending = pending,
                            .waiting = waiting,
                            .steps = steps};

  regoff_t *empty = OwnPath(&matcher, program->size - 1);
  for (int i = 0; i < width; ++i) empty[i] = kUnset;
  Reach(&matcher, program->size - 1, empty);
  for (;;) {
    EvaluatePending(&matcher);
    if (matcher.position == groups[0].rm_so) break;
    matcher.paths = matcher.paths == paths ? paths + size * width : paths;
    StepBack(&matcher, groups[0].rm_so);
  }

  const regmatch_t *found = (const regmatch_t *)(states[0].path + program->max_depth);
  for (int i = 1; i < count; ++i)
    groups[i] = found[i - 1].rm_so < 0 ? (regmatch_t){-1, -1} : found[i - 1];
  free(states);
  return 0;
}
