// Keeps the kernel's headers from including those of the C library, whose types conflict with
// theirs. NOLINTBEGIN
#define _NETINET_IF_ETHER_H
#define _SYS_IOCTL_H
#define _SYS_SOCKET_H
#define _SYS_TIME_H
#define _SYS_TYPES_H

#define MSG_FIN 0x200
#define sockaddr_storage __kernel_sockaddr_storage

typedef __SIZE_TYPE__ size_t;
typedef unsigned short sa_family_t;
struct sockaddr {
  sa_family_t sa_family;
  char sa_data[14];
};
// NOLINTEND
