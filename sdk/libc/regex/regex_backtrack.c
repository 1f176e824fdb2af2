// Matches a program with back-references by trying its paths in the order of preference.
#include <stdlib.h>
#include <string.h>

#include "../behavior/behavior.h"
#include "subject.h"

// Everything on which the rest of a path depends.
struct Path {
  regoff_t pc, position;
  // The depth of the iteration that must not end before it has consumed a character, or -1.
  regoff_t guard;
  // On the stack, the number of positions before `position` at which the same path also waits.
  regoff_t earlier;
  // From group 1 on.
  regmatch_t groups[];
};

enum { kFirstCacheAfter = 1 << 10, kMaxCacheBytes = 16 << 20 };

struct Matcher {
  const struct Program *program;
  const struct Subject *subject;
  // The number of groups that a path tracks, and its size.
  int group_count;
  size_t path_size;
  // The branches that remain to be tried.
  char *stack;
  size_t stack_size, stack_capacity;
  // The first `key_size` bytes of recently tried paths. Skipping them avoids exponential time.
  char *cache;
  size_t key_size, cache_slots, branch_count;
};

static struct Path *Top(const struct Matcher *matcher) {
  return (struct Path *)(matcher->stack + matcher->stack_size - matcher->path_size);
}

static bool Push(struct Matcher *matcher, const struct Path *path, regoff_t pc) {
  if (matcher->stack_size > 0) {
    // One entry stands for all the branches that `.*` leaves in a run of single bytes.
    struct Path *top = Top(matcher);
    if (top->pc == pc && top->position + 1 == path->position && top->guard == path->guard &&
        memcmp(top->groups, path->groups, matcher->path_size - sizeof *path) == 0) {
      ++top->position;
      ++top->earlier;
      return true;
    }
  }
  if (matcher->stack_size == matcher->stack_capacity) {
    const size_t capacity = 2 * matcher->stack_capacity + 16 * matcher->path_size;
    char *stack =
        matcher->stack_capacity < PTRDIFF_MAX / 2 ? realloc(matcher->stack, capacity) : NULL;
    if (!stack) return false;
    matcher->stack = stack;
    matcher->stack_capacity = capacity;
  }
  struct Path *copy = memcpy(matcher->stack + matcher->stack_size, path, matcher->path_size);
  copy->pc = pc;
  matcher->stack_size += matcher->path_size;
  return true;
}

static void Pop(struct Matcher *matcher, struct Path *path) {
  struct Path *top = Top(matcher);
  memcpy(path, top, matcher->path_size);
  path->earlier = 0;
  --top->position;
  if (top->earlier-- == 0) matcher->stack_size -= matcher->path_size;
}

// The cache grows with the work done, so that an easy search does not pay for it.
static bool WasTried(struct Matcher *matcher, const struct Path *path) {
  const size_t size = matcher->key_size;
  ++matcher->branch_count;
  if (matcher->branch_count == kFirstCacheAfter + 4 * matcher->cache_slots &&
      matcher->branch_count <= kMaxCacheBytes / size) {
    free(matcher->cache);
    matcher->cache_slots = matcher->branch_count;
    matcher->cache = malloc(matcher->cache_slots * size);
    if (matcher->cache) memset(matcher->cache, -1, matcher->cache_slots * size);
  }
  if (!matcher->cache) return false;
  uint32_t hash = 0;
  for (size_t i = 0; i < size / sizeof(regoff_t); ++i) {
    hash = (hash ^ hash >> 15 ^ ((const regoff_t *)path)[i]) * 0x9e3779b1;
  }
  char *slot = matcher->cache + hash % matcher->cache_slots * size;
  if (memcmp(slot, path, size) == 0) return true;
  memcpy(slot, path, size);
  return false;
}

static bool ConsumeReference(const struct Matcher *matcher, struct Path *path, regmatch_t group) {
  if (group.rm_eo < 0) return false;
  for (regoff_t source = group.rm_so; source < group.rm_eo;) {
    const struct Character wanted = CharacterAt(matcher->subject, source);
    const struct Character found = CharacterAt(matcher->subject, path->position);
    if (found.code != wanted.code &&
        !(matcher->program->flags & REG_ICASE && towupper(found.code) == towupper(wanted.code)))
      return false;
    source += wanted.size;
    path->position += found.size;
    path->guard = -1;
  }
  return true;
}

static void Open(const struct Matcher *matcher, struct Path *path, const struct Instruction *open) {
  // glibc keeps the nested groups of earlier iterations.
  const int last = __glibc_behavior ? open->value : open->other;
  for (int i = open->value; i <= last && i <= matcher->group_count; ++i) {
    path->groups[i - 1] = (regmatch_t){i == open->value ? path->position : -1, -1};
  }
}

// A back-reference may need a group such as `\(a*\)*` to end with an empty iteration. If the loop
// at `pc` can skip all of its group, this adds that as the last choice.
static bool PushEmptyIteration(struct Matcher *matcher, struct Path *path, regoff_t pc) {
  const struct Instruction *loop = &matcher->program->code[pc], *open = loop + loop->value;
  if (open->operation != kOpen || open->value > matcher->program->max_reference) return true;
  for (const struct Instruction *at = open; at < loop;
       at += at->operation == kSplit ? at->value : 1) {
    if (at->operation < kOpen) return true;
  }
  regmatch_t *group = &path->groups[open->value - 1];
  const regmatch_t last = *group;
  *group = (regmatch_t){path->position, path->position};
  const bool is_pushed = Push(matcher, path, pc + 1);
  *group = last;
  return is_pushed;
}

// Follows the preferred branches until the path matches or fails.
static int Follow(struct Matcher *matcher, struct Path *path) {
  const struct Program *program = matcher->program;
  for (;;) {
    const regoff_t pc = path->pc++;
    const struct Instruction *instruction = &program->code[pc];
    const int value = instruction->value;
    switch (instruction->operation) {
      case kCharacter:
      case kSet: {
        const struct Character character = CharacterAt(matcher->subject, path->position);
        if (!Accepts(program, instruction, character.code)) return REG_NOMATCH;
        path->position += character.size;
        path->guard = -1;
        break;
      }
      case kAnchor:
        if (!__regex_anchor_holds(program, matcher->subject, value, path->position))
          return REG_NOMATCH;
        break;
      case kReference:
        if (!ConsumeReference(matcher, path, path->groups[value - 1])) return REG_NOMATCH;
        break;
      case kOpen:
        Open(matcher, path, instruction);
        break;
      case kClose:
        if (value <= matcher->group_count) path->groups[value - 1].rm_eo = path->position;
        [[fallthrough]];
      case kEnd:
        if (path->guard == instruction->depth) return REG_NOMATCH;
        break;
      case kJump:
        path->pc = pc + value;
        break;
      case kSplit:
      case kLoop:
        if (WasTried(matcher, path)) return REG_NOMATCH;
        if (value < 0 && !PushEmptyIteration(matcher, path, pc)) return REG_ESPACE;
        if (!Push(matcher, path, value < 0 ? pc + 1 : pc + value)) return REG_ESPACE;
        if (value < 0) path->pc = pc + value;
        if (instruction->must_advance) path->guard = instruction->depth;
        break;
      default:
        return 0;
    }
  }
}

static int MatchAt(struct Matcher *matcher, struct Path *path, regoff_t start, int count,
                   regmatch_t *groups) {
  *path = (struct Path){.position = start, .guard = -1};
  for (int i = 0; i < matcher->group_count; ++i) path->groups[i] = (regmatch_t){-1, -1};
  for (int result = REG_NOMATCH;;) {
    const int status = Follow(matcher, path);
    if (status == REG_ESPACE || (status == 0 && count == 0)) return status;
    // Among matches of equal length, the first stays.
    if (status == 0 && (result != 0 || path->position > groups[0].rm_eo)) {
      result = 0;
      groups[0] = (regmatch_t){start, path->position};
      memcpy(groups + 1, path->groups, (count - 1) * sizeof *groups);
      if (IsEnd(matcher->subject, path->position)) return 0;
    }
    if (matcher->stack_size == 0) return result;
    Pop(matcher, path);
  }
}

int __regex_backtrack(const struct Program *program, const struct Subject *subject, regoff_t start,
                      int count, regmatch_t *groups) {
  struct Matcher matcher = {.program = program, .subject = subject};
  matcher.group_count = count > program->max_reference ? count - 1 : program->max_reference;
  matcher.path_size = sizeof(struct Path) + matcher.group_count * sizeof *groups;
  matcher.key_size = sizeof(struct Path) + program->max_reference * sizeof *groups;
  struct Path *path = malloc(matcher.path_size);
  if (!path) return REG_ESPACE;
  int status;
  for (;; start += CharacterAt(subject, start).size) {
    if (!program->anchored) start = NextStart(program, subject, start);
    status = MatchAt(&matcher, path, start, count, groups);
    if (status != REG_NOMATCH || program->anchored || IsEnd(subject, start)) break;
  }
  free(path);
  free(matcher.stack);
  free(matcher.cache);
  return status;
}
