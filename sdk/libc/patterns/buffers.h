// Strings and lists of strings that grow. A failed allocation sets `failed`, and later additions
// do nothing, so callers check once at the end.
#ifndef BACKTAB_LIBC_PATTERNS_BUFFERS_H_
#define BACKTAB_LIBC_PATTERNS_BUFFERS_H_

#include <features.h>
#include <stdbool.h>
#include <stddef.h>

struct Text {
  char *bytes;  // Null-terminated, or null until the first addition.
  size_t length, capacity;
  bool failed;
};

struct List {
  char **items;
  size_t count, capacity;
  bool failed;
};

hidden void __text_add(struct Text *text, const char *bytes, size_t count);
hidden void __text_add_string(struct Text *text, const char *string);
hidden void __text_add_number(struct Text *text, long long number);
hidden void __text_truncate(struct Text *text, size_t length);
static inline const char *StringOf(const struct Text *text) {
  return text->bytes ? text->bytes : "";
}

hidden void __list_add_copy(struct List *list, const char *string);
hidden void __list_sort_from(struct List *list, size_t first);
hidden void __list_free(struct List *list);
// Moves the strings to the end of the vector of a glob_t or wordexp_t, which has `reserved` slots,
// then `*count` strings and a null pointer. Frees the list. Returns false if any string is lost.
hidden bool __list_move(struct List *list, char ***vector, size_t reserved, size_t *count);

#endif  // BACKTAB_LIBC_PATTERNS_BUFFERS_H_
