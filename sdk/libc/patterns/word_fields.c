#include "word_fields.h"

#include <stdlib.h>
#include <string.h>

#include "../behavior/behavior.h"
#include "path_search.h"

static struct Marked MarkedAt(const struct Text *marked, size_t offset) {
  return (struct Marked){marked->bytes[offset], marked->bytes[offset + 1]};
}

static void Unmark(const struct Text *marked, size_t start, size_t end, bool as_pattern,
                   struct Text *text) {
  for (size_t i = start; i < end; i += sizeof(struct Marked)) {
    const struct Marked next = MarkedAt(marked, i);
    if (!next.byte) continue;
    if (as_pattern && next.origin == kQuoted && strchr("*?[]!^-\\", next.byte)) {
      __text_add(text, "\\", 1);
    }
    __text_add(text, &next.byte, 1);
  }
}

void __unmark(const struct Text *marked, size_t start, bool as_pattern, struct Text *text) {
  Unmark(marked, start, marked->length, as_pattern, text);
}

const char *__field_separators(void) {
  const char *separators = __glibc_behavior ? getenv("IFS") : NULL;
  return separators ? separators : " \t\n";
}

static bool HasWildcard(const struct Text *marked, size_t start, size_t end) {
  for (size_t i = start; i < end; i += sizeof(struct Marked)) {
    const struct Marked next = MarkedAt(marked, i);
    const bool counts = next.origin == kLiteral || (next.origin == kExpanded && !__glibc_behavior);
    if (counts && strchr("*?[", next.byte)) return true;
  }
  return false;
}

static void AddField(const struct Text *marked, size_t start, size_t end, struct List *words) {
  const size_t before = words->count;
  struct Text text = {0};
  if (HasWildcard(marked, start, end)) {
    Unmark(marked, start, end, true, &text);
    const struct PathSearch search = {.found = words};
    if (text.failed || __search_paths(&search, "", text.bytes) != 0) words->failed = true;
    __text_truncate(&text, 0);
  }
  if (words->count == before) {
    Unmark(marked, start, end, false, &text);
    if (text.failed) words->failed = true;
    __list_add_copy(words, StringOf(&text));
  }
  free(text.bytes);
}

void __add_fields(const struct Text *marked, struct List *words) {
  const char *separators = __field_separators();
  size_t start = 0;
  // White space and one other separator after it end a single field.
  bool ended_by_space = false;
  for (size_t i = 0; i < marked->length; i += sizeof(struct Marked)) {
    const struct Marked next = MarkedAt(marked, i);
    const bool separates = next.origin == kExpanded && strchr(separators, next.byte);
    if (!separates && next.origin != kBreak) continue;
    const bool is_space = separates && strchr(" \t\n", next.byte);
    if (i > start || (separates && !is_space && !ended_by_space)) AddField(marked, start, i, words);
    ended_by_space = is_space && (i > start || ended_by_space);
    start = i + sizeof(struct Marked);
  }
  if (marked->length > start) AddField(marked, start, marked->length, words);
}
