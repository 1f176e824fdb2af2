// What glibc's build adds to the library of its tests.
#include <stddef.h>

// The string tests ask for a function's variants for each processor.
size_t __libc_ifunc_impl_list(const char *name, void *list, size_t most) {
  (void)name;
  (void)list;
  (void)most;
  return 0;
}

const char support_objdir_root[] = "..";
