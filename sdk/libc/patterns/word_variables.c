#define _GNU_SOURCE
#include "word_variables.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../behavior/behavior.h"
#include "word_fields.h"

static char **Find(const struct Variables *variables, const char *name) {
  const size_t length = strlen(name);
  for (char **entry = variables->entries; *entry; ++entry) {
    if (strncmp(*entry, name, length) == 0 && (*entry)[length] == '=') return entry;
  }
  return NULL;
}

static bool Append(struct Variables *variables, char *const *entries) {
  struct List list = {0};
  while (entries && *entries) __list_add_copy(&list, *entries++);
  return __list_move(&list, &variables->entries, 0, &variables->count);
}

bool __load_variables(struct Variables *variables) {
  if (__glibc_behavior) return true;
  if (!Append(variables, environ)) return false;
  // A shell corrects PWD if it is missing or names another directory.
  char *directory = get_current_dir_name();
  const bool is_loaded = !directory || __set_variable(variables, "PWD", directory);
  free(directory);
  return is_loaded;
}

bool __set_variable(struct Variables *variables, const char *name, const char *value) {
  if (__glibc_behavior) return setenv(name, value, 1) == 0;
  struct Text entry = {0};
  __text_add_string(&entry, name);
  __text_add_string(&entry, "=");
  __text_add_string(&entry, value);
  char **old = Find(variables, name);
  if (old && !entry.failed) {
    free(*old);
    *old = entry.bytes;
    return true;
  }
  const bool is_set = !entry.failed && Append(variables, (char *[]){entry.bytes, NULL});
  free(entry.bytes);
  return is_set;
}

const char *__get_variable(const struct Variables *variables, const char *name) {
  if (__glibc_behavior) return getenv(name);
  if (strcmp(name, "IFS") == 0) return __field_separators();
  char **entry = Find(variables, name);
  return entry ? *entry + strlen(name) + 1 : NULL;
}

void __free_variables(struct Variables *variables) {
  __list_free(&(struct List){.items = variables->entries, .count = variables->count});
}
