// Finds a match by following all paths of the NFA at once, in time linear in the subject's length.
#include <stdlib.h>
#include <string.h>

#include "run.h"

struct Thread {
  int pc;
  regoff_t start;
};

static bool AreEqual(const struct Thread *a, const struct Thread *b, int count) {
  for (int i = 0; i < count; ++i) {
    if (a[i].pc != b[i].pc || a[i].start != b[i].start) return false;
  }
  return true;
}

// The position of the last character of the run at `position`. If `may_start`, a match can still
// begin in it.
static regoff_t LastOfRun(const struct Program *program, const struct Subject *subject,
                          regoff_t position, const int *tested, int count, bool may_start) {
  const unsigned char *text = (const unsigned char *)subject->text;
  struct Run run = NewRun();
  for (int i = 0; i < count; ++i)
    NarrowRun(&run, program, &program->code[tested[i]], text[position]);
  const bool stops_at_start = may_start && !program->starts[text[position]];
  while (position + 1 != subject->end && IsInRun(&run, text[position + 1]) &&
         !(stops_at_start && program->starts[text[position + 1]]))
    ++position;
  return position;
}

int __regex_search(const struct Program *program, const struct Subject *subject,
                   regmatch_t *match) {
  const int size = program->size;
  // For each instruction, one more than the position of its last visit.
  regoff_t *const visited =
      malloc(size * (sizeof(regoff_t) + 2 * sizeof(struct Thread) + 2 * sizeof(int)));
  if (!visited) return REG_ESPACE;
  memset(visited, 0, size * sizeof *visited);
  // Threads are sorted by start, so the first one to reach an instruction is the leftmost.
  struct Thread *threads = (struct Thread *)(visited + size), *survivors = threads + size;
  int *const branches = (int *)(survivors + size), *const tested = branches + size;

  regmatch_t best = {-1, -1};
  int count = 0;
  for (regoff_t position = subject->start;;) {
    const int old_count = count;
    const bool may_start = best.rm_so < 0 && (position == 0 || !program->anchored);
    if (may_start) {
      if (count == 0 && !program->anchored) position = NextStart(program, subject, position);
      if (IsEnd(subject, position) || program->starts[(unsigned char)subject->text[position]]) {
        threads[count++] = (struct Thread){0, position};
      }
    } else if (count == 0) {
      break;
    }

    const struct Character character = CharacterAt(subject, position);
    int survivor_count = 0, tested_count = 0;
    for (int i = 0; i < count && (best.rm_so < 0 || threads[i].start <= best.rm_so); ++i) {
      for (int pc = threads[i].pc, pending = 0;;) {
        if (visited[pc] <= position) {
          visited[pc] = position + 1;
          const struct Instruction *instruction = &program->code[pc++];
          const int operation = instruction->operation;
          if (operation <= kSet) {
            tested[tested_count++] = pc - 1;
            if (Accepts(program, instruction, character.code)) {
              survivors[survivor_count++] = (struct Thread){pc, threads[i].start};
            }
          } else if (operation == kSplit || operation == kLoop) {
            branches[pending++] = pc - 1 + instruction->value;
            continue;
          } else if (operation == kReference) {
            survivors[survivor_count++] = (struct Thread){pc - 1, threads[i].start};
            continue;
          } else if (operation == kMatch) {
            best = (regmatch_t){threads[i].start, position};
          } else if (operation != kAnchor ||
                     __regex_anchor_holds(program, subject, instruction->value, position)) {
            if (operation == kJump) pc += instruction->value - 1;
            continue;
          }
        }
        if (pending == 0) break;
        pc = branches[--pending];
      }
    }
    if (character.size == 0 || (best.rm_so >= 0 && !match)) break;
    // With a back-reference only the start counts, and the longest match would reach the end.
    if (program->max_reference > 0 && best.rm_so >= 0 && survivor_count > 0 &&
        survivors[0].start >= best.rm_so)
      break;
    if (old_count > 0 && survivor_count == old_count && AreEqual(threads, survivors, old_count) &&
        CanStartRun(program, subject, position, character.code)) {
      position = LastOfRun(program, subject, position, tested, tested_count, may_start);
    }
    position += character.size;
    struct Thread *const spare = threads;
    threads = survivors;
    survivors = spare;
    count = survivor_count;
  }
  free(visited);
  if (best.rm_so < 0) return REG_NOMATCH;
  if (match) *match = best;
  return 0;
}
