#define _GNU_SOURCE
#include <errno.h>
#include <lock.h>
#include <netdb.h>
#include <stdint.h>
#include <string.h>

// musl's functions use static variables. Their protocols have no aliases.
static volatile int lock[1];

static int CopyAndUnlock(const struct protoent *found, struct protoent *entry, char *buffer,
                         size_t size, struct protoent **result) {
  const size_t gap = -(uintptr_t)buffer % sizeof(char *);
  const size_t name_size = found ? strlen(found->p_name) + 1 : 0;
  *result = found && gap + sizeof(char *) + name_size <= size ? entry : NULL;
  if (*result) {
    char **const aliases = (char **)(buffer + gap);
    *aliases = NULL;
    *entry = (struct protoent){memcpy((void *)(aliases + 1), found->p_name, name_size), aliases,
                               found->p_proto};
  }
  UNLOCK(lock);
  return found && !*result ? ERANGE : 0;
}

weak int getprotobyname_r(const char *name, struct protoent *entry, char *buffer, size_t size,
                          struct protoent **result) {
  LOCK(lock);
  return CopyAndUnlock(getprotobyname(name), entry, buffer, size, result);
}

weak int getprotobynumber_r(int number, struct protoent *entry, char *buffer, size_t size,
                            struct protoent **result) {
  LOCK(lock);
  return CopyAndUnlock(getprotobynumber(number), entry, buffer, size, result);
}
