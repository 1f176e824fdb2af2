// The functions of <wasi/libc-find-relpath.h>.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <wasi/libc-find-relpath.h>

// The program may have closed the descriptor, and the number may be another file's by now.
static int root_descriptor(void) {
  static int root = -1;
  struct stat kept, actual;
  if (fstat(root, &kept) < 0 || stat("/", &actual) < 0 || kept.st_dev != actual.st_dev ||
      kept.st_ino != actual.st_ino) {
    root = open("/", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  }
  return root;
}

int __wasilibc_find_abspath(const char *path, const char **prefix, const char **rest) {
  path += strspn(path, "/");
  *prefix = "";
  *rest = *path != '\0' ? path : ".";
  return root_descriptor();
}

int __wasilibc_find_relpath_alloc(const char *path, const char **prefix, char **rest, size_t *size,
                                  int may_grow) {
  char directory[PATH_MAX + 1] = "";
  if (*path != '/') {
    if (getcwd(directory, PATH_MAX) == NULL) return -1;
    if (directory[1] != '\0') strlcat(directory, "/", sizeof directory);
  }
  const char *const head = directory + strspn(directory, "/");
  const char *tail;
  const int root = __wasilibc_find_abspath(path, prefix, &tail);
  const size_t needed = strlen(head) + strlen(tail) + 1;
  if (needed > *size) {
    errno = ERANGE;
    char *const larger = may_grow ? realloc(*rest, needed) : NULL;
    if (larger == NULL) return -1;
    *rest = larger;
    *size = needed;
  }
  stpcpy(stpcpy(*rest, head), tail);
  return root;
}

int __wasilibc_find_relpath(const char *path, const char **prefix, char **rest, size_t size) {
  return __wasilibc_find_relpath_alloc(path, prefix, rest, &size, 0);
}
