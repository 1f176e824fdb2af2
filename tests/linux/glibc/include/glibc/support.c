/* The string tests ask for a function's variants for each processor. */
#include <ifunc-impl-list.h>

size_t __libc_ifunc_impl_list(const char *name, struct libc_ifunc_impl *list, size_t most) {
  return 0;
}

const char support_objdir_root[] = "..";
