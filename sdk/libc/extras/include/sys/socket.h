/* Adds to musl's <sys/socket.h> what glibc's has. */
#include_next <sys/socket.h>

#ifndef BACKTAB_SYS_SOCKET_H
#define BACKTAB_SYS_SOCKET_H

#include <sys/types.h>

/* <netinet/tcp.h> and <netinet/udp.h> repeat these. */
#define SOL_TCP 6
#define SOL_UDP 17

/* musl's macro compares signed with unsigned, which fails a build with -Wextra -Werror. */
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wsign-compare"
static __inline struct cmsghdr *__next_cmsghdr(const struct msghdr *__message,
                                               const struct cmsghdr *__header) {
  return CMSG_NXTHDR(__message, __header);
}
#pragma GCC diagnostic pop
#undef CMSG_NXTHDR
#define CMSG_NXTHDR(message, header) __next_cmsghdr(message, header)

#endif
