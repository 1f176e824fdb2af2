#define _GNU_SOURCE
#include "path_search.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "../behavior/behavior.h"
#include "match.h"

static bool IsVirtual(const struct PathSearch *search) { return search->flags & GLOB_ALTDIRFUNC; }

bool __is_directory(const struct PathSearch *search, const char *path) {
  struct stat status;
  return (IsVirtual(search) ? search->functions->gl_stat : stat)(path, &status) == 0 &&
         S_ISDIR(status.st_mode);
}

static bool Exists(const struct PathSearch *search, const char *path) {
  struct stat status;
  return (IsVirtual(search) ? search->functions->gl_lstat : lstat)(path, &status) == 0;
}

static int Report(const struct PathSearch *search, const char *path, int error) {
  // A file in place of a directory is only a mismatch.
  if (error == ENOTDIR) return 0;
  const bool stop = search->on_error && search->on_error(path, error);
  return stop || (search->flags & GLOB_ERR) ? GLOB_ABORTED : 0;
}

static bool IsEscape(const struct PathSearch *search, const char *at) {
  return *at == '\\' && !(search->flags & GLOB_NOESCAPE);
}

// The length of the first component of `pattern`. A slash ends it even if escaped.
static size_t MeasureComponent(const struct PathSearch *search, const char *pattern,
                               bool *has_wildcard) {
  const char *at = pattern;
  bool in_brackets = false;
  for (; *at && *at != '/'; ++at) {
    if (*at == '*' || *at == '?') *has_wildcard = true;
    if (*at == '[') in_brackets = true;
    if (IsEscape(search, at)) {
      if (at[1] == '/') break;
      if (at[1]) ++at;
    }
    if (*at == ']' && in_brackets) *has_wildcard = true;
  }
  return at - pattern;
}

// Moves the components without wildcards to `path`. Returns the rest, or null if nothing can match.
static const char *TakeLiterals(const struct PathSearch *search, struct Text *path,
                                const char *pattern) {
  while (*pattern) {
    bool has_wildcard = false;
    const size_t length = MeasureComponent(search, pattern, &has_wildcard);
    if (has_wildcard) break;
    for (const char *end = pattern + (length ? length : 1); pattern < end; ++pattern) {
      if (IsEscape(search, pattern)) ++pattern;
      if (!*pattern) return NULL;
      __text_add(path, pattern, 1);
    }
  }
  return pattern;
}

// The directory `path` without its last slash, which the functions of GLOB_ALTDIRFUNC do not
// expect.
static char *NameOfDirectory(const struct Text *path) {
  return path->length == 0 ? strdup(".") : strndup(path->bytes, path->length - (path->length > 1));
}

static int AddMatch(const struct PathSearch *search, struct Text *path, bool is_directory) {
  if (is_directory && (search->flags & GLOB_MARK) && path->bytes[path->length - 1] != '/') {
    __text_add(path, "/", 1);
  }
  if (!path->failed) __list_add_copy(search->found, path->bytes);
  return path->failed || search->found->failed ? GLOB_NOSPACE : 0;
}

static int AddIfPresent(const struct PathSearch *search, struct Text *path) {
  if (path->length == 0) return 0;
  if (path->bytes[path->length - 1] == '/') {
    char *name = NameOfDirectory(path);
    if (!name) return GLOB_NOSPACE;
    const bool is_directory = __is_directory(search, name);
    free(name);
    return is_directory ? AddMatch(search, path, true) : 0;
  }
  if (Exists(search, path->bytes)) {
    return AddMatch(search, path,
                    (search->flags & GLOB_MARK) && __is_directory(search, path->bytes));
  }
  return errno == ENOENT || __glibc_behavior ? 0 : Report(search, path->bytes, errno);
}

static bool MatchesName(const struct PathSearch *search, const char *component, const char *name,
                        bool is_last) {
  const bool is_dots = strcmp(name, ".") == 0 || strcmp(name, "..") == 0;
  const bool shows_hidden =
      (search->flags & GLOB_PERIOD) && (is_last || !(__glibc_behavior || is_dots));
  const int flags =
      (shows_hidden ? 0 : FNM_PERIOD) | (search->flags & GLOB_NOESCAPE ? FNM_NOESCAPE : 0);
  return __match_pattern(component, name, strlen(name), flags) == 0;
}

// Reads the directory `path`, and adds its matching entries to `matches->found`.
static int ReadEntries(const struct PathSearch *matches, void *stream, struct Text *path,
                       const char *component, bool is_last) {
  const size_t length = path->length;
  for (;;) {
    __text_truncate(path, length);
    errno = 0;
    const struct dirent *entry =
        IsVirtual(matches) ? matches->functions->gl_readdir(stream) : readdir(stream);
    if (!entry) {
      // The program's function need not preserve errno.
      return errno && !IsVirtual(matches) ? Report(matches, length ? path->bytes : ".", errno) : 0;
    }
    if (!MatchesName(matches, component, entry->d_name, is_last)) continue;
    __text_add_string(path, entry->d_name);
    if (path->failed) return GLOB_NOSPACE;
    bool is_directory = entry->d_type == DT_DIR;
    if ((matches->flags & (GLOB_MARK | GLOB_ONLYDIR)) &&
        (entry->d_type == DT_LNK || entry->d_type == DT_UNKNOWN)) {
      is_directory = __is_directory(matches, path->bytes);
    }
    if (!is_directory && (matches->flags & GLOB_ONLYDIR)) continue;
    if (AddMatch(matches, path, is_directory)) return GLOB_NOSPACE;
  }
}

static int ListDirectory(const struct PathSearch *matches, struct Text *path, const char *component,
                         bool is_last, bool after_wildcard) {
  char *name = NameOfDirectory(path);
  if (!name) return GLOB_NOSPACE;
  int result = 0;
  void *stream = IsVirtual(matches) ? matches->functions->gl_opendir(name) : opendir(name);
  if (stream) {
    result = ReadEntries(matches, stream, path, component, is_last);
    if (IsVirtual(matches)) {
      matches->functions->gl_closedir(stream);
    } else {
      closedir(stream);
    }
  } else {
    const int error = errno;
    // For "*/src/*", it is no error that a directory lacks "src".
    if (!after_wildcard || Exists(matches, name)) {
      result = Report(matches, __glibc_behavior || !path->length ? name : path->bytes, error);
    }
  }
  free(name);
  return result;
}

// Replaces each of `paths` by its matches of the start of `*pattern`, up to the first component
// with a wildcard. Going level by level needs one open directory and no recursion.
static int Descend(const struct PathSearch *search, struct List *paths, const char **pattern,
                   bool after_wildcard) {
  struct Text literals = {0}, path = {0}, component = {0};
  struct List directories = {0};
  const char *rest = TakeLiterals(search, &literals, *pattern);
  struct PathSearch matches = *search;
  if (rest) {
    bool has_wildcard = false;
    const size_t length = MeasureComponent(search, rest, &has_wildcard);
    __text_add(&component, rest, length);
    *pattern = rest + length;
  }
  const bool is_last = !**pattern;
  if (!is_last) {
    matches.flags = (matches.flags & ~GLOB_MARK) | GLOB_ONLYDIR;
    matches.found = &directories;
  }
  int result = literals.failed || component.failed ? GLOB_NOSPACE : 0;
  for (size_t i = 0; rest && i < paths->count && !result; ++i) {
    __text_truncate(&path, 0);
    __text_add_string(&path, paths->items[i]);
    __text_add_string(&path, StringOf(&literals));
    if (path.failed) {
      result = GLOB_NOSPACE;
    } else if (component.length == 0) {
      result = AddIfPresent(search, &path);
    } else {
      result = ListDirectory(&matches, &path, component.bytes, is_last, after_wildcard);
    }
  }
  free(literals.bytes);
  free(path.bytes);
  free(component.bytes);
  __list_free(paths);
  *paths = directories;
  return result;
}

int __search_paths(const struct PathSearch *search, const char *prefix, const char *pattern) {
  const size_t first = search->found->count;
  const int saved_errno = errno;
  struct List paths = {0};
  __list_add_copy(&paths, prefix);
  int result = paths.failed ? GLOB_NOSPACE : 0;
  for (const char *rest = pattern; paths.count > 0 && !result;) {
    result = Descend(search, &paths, &rest, rest != pattern);
  }
  __list_free(&paths);
  if (!(search->flags & GLOB_NOSORT)) __list_sort_from(search->found, first);
  if (errno == 0) errno = saved_errno;
  return result;
}
