// As in glibc, the list may be empty.
#include <netdb.h>

static __typeof(freeaddrinfo) FreeList;
#define freeaddrinfo FreeList
#include <src/network/freeaddrinfo.c>  // NOLINT(bugprone-suspicious-include)
#undef freeaddrinfo

void freeaddrinfo(struct addrinfo *list) {
  if (list) FreeList(list);
}
