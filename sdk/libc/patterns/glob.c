// Expands braces and tildes, and keeps the results in a glob_t.
#include <errno.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>

#include "../behavior/behavior.h"
#include "home.h"
#include "path_search.h"

enum { kKnownFlags = (2 * GLOB_TILDE_CHECK - 1) & ~GLOB_MAGCHAR };

static bool IsEscape(const struct PathSearch *search, const char *at) {
  return *at == '\\' && at[1] && !(search->flags & GLOB_NOESCAPE);
}

static bool HasTilde(const char *pattern, int flags) {
  return *pattern == '~' && (flags & (GLOB_TILDE | GLOB_TILDE_CHECK));
}

// Adds a path that need not exist.
static int AddUnchecked(const struct PathSearch *search, struct Text *path) {
  if ((search->flags & GLOB_MARK) && __is_directory(search, StringOf(path)) &&
      path->bytes[path->length - 1] != '/') {
    __text_add(path, "/", 1);
  }
  __list_add_copy(search->found, StringOf(path));
  return path->failed ? GLOB_NOSPACE : 0;
}

// Returns GLOB_NOMATCH only if GLOB_TILDE_CHECK rejects the pattern.
static int ExpandTilde(const struct PathSearch *search, const char *pattern) {
  if (!HasTilde(pattern, search->flags)) return __search_paths(search, "", pattern);
  struct Text user = {0}, home = {0};
  const char *rest = pattern + 1;
  for (; *rest; ++rest) {
    if (IsEscape(search, rest)) ++rest;
    if (*rest == '/') break;
    __text_add(&user, rest, 1);
  }
  const bool is_known = __add_home(&home, StringOf(&user));
  int result = 0;
  if (user.failed || home.failed) {
    result = GLOB_NOSPACE;
  } else if (is_known && (*rest || home.length > 0)) {
    result = *rest ? __search_paths(search, home.bytes, rest) : AddUnchecked(search, &home);
  } else if (search->flags & GLOB_TILDE_CHECK) {
    result = GLOB_NOMATCH;
  } else if (!*rest && __glibc_behavior) {
    __list_add_copy(search->found, pattern);
  } else {
    result = __search_paths(search, "", pattern);
  }
  free(user.bytes);
  free(home.bytes);
  return result;
}

// The "," or "}" after the alternative that starts at `at`, or null.
static const char *EndOfAlternative(const struct PathSearch *search, const char *at) {
  for (size_t depth = 0; *at; ++at) {
    if (depth == 0 && (*at == ',' || *at == '}')) return at;
    if (*at == '{') ++depth;
    if (*at == '}') --depth;
    if (IsEscape(search, at)) ++at;
  }
  return NULL;
}

static int ExpandBraces(const struct PathSearch *search, const char *pattern) {
  if (!(search->flags & GLOB_BRACE)) return ExpandTilde(search, pattern);
  const char *open = pattern;
  while (*open && *open != '{') open += IsEscape(search, open) ? 2 : 1;
  const char *close = *open ? open : NULL;
  while (close && *close != '}') close = EndOfAlternative(search, close + 1);
  if (!close) return ExpandTilde(search, pattern);

  struct Text choice = {0};
  int result = 0;
  for (const char *before = open; before != close && !result;) {
    const char *after = EndOfAlternative(search, before + 1);
    __text_truncate(&choice, 0);
    __text_add(&choice, pattern, open - pattern);
    __text_add(&choice, before + 1, after - before - 1);
    __text_add_string(&choice, close + 1);
    result = choice.failed ? GLOB_NOSPACE : ExpandBraces(search, choice.bytes);
    if (result == GLOB_NOMATCH) result = 0;
    before = after;
  }
  free(choice.bytes);
  return result;
}

static bool HasMagic(const char *pattern, int flags) {
  return strpbrk(pattern, flags & GLOB_NOESCAPE ? "*?[" : "*?[\\");
}

int glob(const char *restrict pattern, int flags, int (*on_error)(const char *, int),
         glob_t *restrict paths) {
  if (!pattern || !paths || (__glibc_behavior && (flags & ~kKnownFlags))) {
    errno = EINVAL;
    return -1;
  }
  if (!(flags & GLOB_APPEND)) {
    paths->gl_pathc = 0;
    paths->gl_pathv = NULL;
  }
  if (!(flags & GLOB_DOOFFS) && !paths->gl_pathv) paths->gl_offs = 0;
  // glibc sets GLOB_MAGCHAR for the last component only.
  const char *slash = strrchr(pattern, '/');
  paths->gl_flags = flags | (HasMagic(slash ? slash : pattern, flags) ? GLOB_MAGCHAR : 0);

  struct List found = {0};
  const struct PathSearch search = {flags, on_error, paths, &found};
  int result = ExpandBraces(&search, pattern);
  if (found.count == 0 && (result == 0 || (result == GLOB_NOMATCH && !__glibc_behavior))) {
    const bool keeps_pattern =
        (flags & GLOB_NOCHECK) || ((flags & GLOB_NOMAGIC) && *pattern &&
                                   !HasMagic(pattern, flags) && !HasTilde(pattern, flags));
    if (keeps_pattern) __list_add_copy(&found, pattern);
    result = keeps_pattern ? 0 : GLOB_NOMATCH;
  }
  // Programs fill the reserved slots without looking at the result, but often omit globfree
  // after a failure.
  if (!found.items && !found.failed && !(flags & GLOB_DOOFFS)) return result;
  return __list_move(&found, &paths->gl_pathv, paths->gl_offs, &paths->gl_pathc) ? result
                                                                                 : GLOB_NOSPACE;
}

void globfree(glob_t *paths) {
  if (!paths->gl_pathv) return;
  for (size_t i = 0; i < paths->gl_pathc; ++i) free(paths->gl_pathv[paths->gl_offs + i]);
  free((void *)paths->gl_pathv);
  paths->gl_pathv = NULL;
  paths->gl_pathc = 0;
}
