// wasi-libc's own functions, which sources of earlier releases may call.
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <wasi/libc-environ.h>
#include <wasi/libc-find-relpath.h>
#include <wasi/libc-nocwd.h>

static void Find(const char *path, size_t size, int may_grow) {
  const char *prefix;
  char *rest = malloc(size);
  const int root = __wasilibc_find_relpath_alloc(path, &prefix, &rest, &size, may_grow);
  if (root < 0) {
    printf("%s: %s\n", path, strerrorname_np(errno));
  } else {
    printf("%s: [%s] %s %d\n", path, prefix, rest, __wasilibc_nocwd_faccessat(root, rest, F_OK, 0));
  }
  free(rest);
}

int main(void) {
  setenv("KEPT", "changed", 1);
  setenv("ADDED", "1", 1);
  __wasilibc_deinitialize_environ();
  __wasilibc_ensure_environ();
  for (char **entry = __wasilibc_get_environ(); *entry != NULL; ++entry) puts(*entry);

  if (mkdir("/one", 0755) < 0 || mkdir("/one/two", 0755) < 0) return 1;
  Find("/", 16, 0);
  Find("one", 16, 0);
  if (chdir("/one") < 0) return 1;
  closefrom(3);
  Find("two", 8, 0);
  Find("two", 7, 0);
  Find("/one/none", 1, 1);
  return 0;
}
