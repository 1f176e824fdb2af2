#define _GNU_SOURCE
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../behavior/behavior.h"

// Copies the path that is missing or inaccessible to `failed`, unless that is null.
static ssize_t ReadLink(const char *path, char *target, size_t size, char *failed) {
  const ssize_t result = readlink(path, target, size);
  if (result < 0 && failed && (errno == ENOENT || errno == EACCES)) strlcpy(failed, path, PATH_MAX);
  return result;
}

#define readlink(path, target, size) ReadLink(path, target, size, failed)
#define realpath(path, resolved) Resolve(path, resolved, char *failed)
static char *Resolve(const char *restrict path, char *restrict resolved, char *failed);
#include <src/misc/realpath.c>  // NOLINT(bugprone-suspicious-include)
#undef realpath

// As in glibc, the result of a failure is the path up to the first name that could not be found.
static void ResolveAllButLast(char *failed, char *resolved) {
  const int error = errno;
  char *const slash = strrchr(failed, '/');
  if (slash) *slash = '\0';
  if (Resolve(!slash ? "." : slash == failed ? "/" : failed, resolved, NULL)) {
    if (resolved[strlen(resolved) - 1] != '/') strlcat(resolved, "/", PATH_MAX);
    strlcat(resolved, slash ? slash + 1 : failed, PATH_MAX);
  }
  errno = error;
}

char *realpath(const char *restrict path, char *restrict resolved) {
  char failed[resolved ? PATH_MAX : 1];
  *failed = '\0';
  char *const result = Resolve(path, resolved, resolved ? failed : NULL);
  if (!result && resolved && *failed != '\0') ResolveAllButLast(failed, resolved);
  // musl keeps two slashes at the start, to which POSIX lets a system give a meaning.
  if (__glibc_behavior && result && result[1] == '/') memmove(result, result + 1, strlen(result));
  return result;
}
