// How the families that live in kernel memory create their sockets. `type` is without flags.

#ifndef BACKTAB_KERNEL_NET_FAMILIES_H_
#define BACKTAB_KERNEL_NET_FAMILIES_H_

#include "net/socket.h"

namespace kernel {

long CreateUnixSocket(int type, int protocol, Ref<Socket>& socket);
// `type` is SOCK_RAW or SOCK_DGRAM.
long CreateNetlinkSocket(int type, int protocol, Ref<Socket>& socket);

// Queues a message from the kernel. The socket's family is AF_NETLINK.
void PostToNetlinkSocket(Socket& socket, ConstBytes message);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_NET_FAMILIES_H_
