// As in glibc, an address within a page is EINVAL. musl's version rounds it down.
#include <sys/mman.h>

#include "syscall.h"

int __mprotect(void *address, size_t size, int protection) {
  return (int)syscall(SYS_mprotect, address, size, protection);
}

weak_alias(__mprotect, mprotect);
