// An IPv6 literal may name an interface, as in fe80::1%eth0. if_nametoindex would link every kind
// of socket for that, so this asks a TCP socket, which programs that resolve names mostly have.
#define _GNU_SOURCE
#include <net/if.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "syscall.h"

static unsigned index_of_interface(const char *name) {
  struct ifreq request = {0};
  if (strlcpy(request.ifr_name, name, IFNAMSIZ) >= IFNAMSIZ) return 0;
  const int any = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const long result = __syscall(SYS_ioctl, any, SIOCGIFINDEX, &request);
  __syscall(SYS_close, any);
  return result < 0 ? 0 : request.ifr_ifindex;
}

#define if_nametoindex index_of_interface
#include "src/network/lookup_ipliteral.c"  // NOLINT(bugprone-suspicious-include)
