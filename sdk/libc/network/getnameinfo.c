// musl's getnameinfo without its DNS query: only /etc/hosts gives addresses their names, since a
// node's name server knows no others.

#include <resolv.h>

#define __res_mkquery(...) 0
#define __res_send(query, size, reply, room) ((void)(size), -1)

#include <src/network/getnameinfo.c>  // NOLINT(bugprone-suspicious-include)
