// For AI_ADDRCONFIG, musl connects a UDP socket to each family's loopback address. A node has both,
// so the answer is known, and programs need not link UDP for it.
#include <sys/socket.h>
#include <unistd.h>

#define socket(family, type, protocol) 0
#define connect(socket, address, size) 0
#define close(socket) (void)0
#include "src/network/getaddrinfo.c"  // NOLINT(bugprone-suspicious-include)
