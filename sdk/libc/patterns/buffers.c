#include "buffers.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

void __text_add(struct Text *text, const char *bytes, size_t count) {
  if (text->failed) return;
  if (count >= text->capacity - text->length) {
    const size_t needed = text->length + count + 32;
    char *grown = needed < SIZE_MAX / 2 ? realloc(text->bytes, 2 * needed) : NULL;
    text->failed = !grown;
    if (!grown) return;
    text->bytes = grown;
    text->capacity = 2 * needed;
  }
  memcpy(text->bytes + text->length, bytes, count);
  text->length += count;
  text->bytes[text->length] = '\0';
}

void __text_add_string(struct Text *text, const char *string) {
  __text_add(text, string, strlen(string));
}

// snprintf would link the formatting of floating-point numbers.
void __text_add_number(struct Text *text, long long number) {
  char digits[20];
  size_t first = sizeof digits;
  if (number < 0) __text_add(text, "-", 1);
  do {
    digits[--first] = (char)('0' + llabs(number % 10));
    number /= 10;
  } while (number);
  __text_add(text, digits + first, sizeof digits - first);
}

void __text_truncate(struct Text *text, size_t length) {
  if (length >= text->length) return;
  text->length = length;
  text->bytes[length] = '\0';
}

void __list_add_copy(struct List *list, const char *string) {
  if (list->failed) return;
  if (list->count == list->capacity) {
    const size_t capacity = 2 * list->capacity + 8;
    char **grown = (char **)realloc((void *)list->items, capacity * sizeof *grown);
    list->failed = !grown;
    if (!grown) return;
    list->items = grown;
    list->capacity = capacity;
  }
  char *copy = strdup(string);
  list->failed = !copy;
  if (copy) list->items[list->count++] = copy;
}

static int Compare(const void *one, const void *other) {
  return strcmp(*(char *const *)one, *(char *const *)other);
}

void __list_sort_from(struct List *list, size_t first) {
  if (list->count == first) return;
  qsort((void *)(list->items + first), list->count - first, sizeof(char *), Compare);
}

void __list_free(struct List *list) {
  for (size_t i = 0; i < list->count; ++i) free(list->items[i]);
  free((void *)list->items);
}

bool __list_move(struct List *list, char ***vector, size_t reserved, size_t *count) {
  const size_t slots = *count + list->count + 1;
  const bool is_new = !*vector;
  char **grown = reserved < SIZE_MAX / sizeof *grown - slots
                     ? (char **)realloc((void *)*vector, (reserved + slots) * sizeof *grown)
                     : NULL;
  if (!grown) {
    __list_free(list);
    return false;
  }
  if (is_new) memset((void *)grown, 0, reserved * sizeof *grown);
  for (size_t i = 0; i < list->count; ++i) grown[reserved + (*count)++] = list->items[i];
  grown[reserved + *count] = NULL;
  *vector = grown;
  free((void *)list->items);
  return !list->failed;
}
