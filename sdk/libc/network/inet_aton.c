// As in glibc, a caller that only validates the text may pass null for the result.
#include <arpa/inet.h>

#undef weak_alias
#define weak_alias(function, name) weak __typeof(function) name
#include <src/network/inet_aton.c>  // NOLINT(bugprone-suspicious-include)

int inet_aton(const char *text, struct in_addr *address) {
  return __inet_aton(text, address ? address : &(struct in_addr){0});
}
