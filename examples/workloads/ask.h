// The store's client for C and C++.
#ifndef EXAMPLES_WORKLOADS_ASK_H_
#define EXAMPLES_WORKLOADS_ASK_H_

#include <netdb.h>
#include <stdbool.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { kReplySize = 64 };

// Sends a line. Returns whether a whole reply has come, which it stores without the newline.
static inline bool Ask(const char *line, char reply[kReplySize]) {
  struct addrinfo *store = NULL;
  if (getaddrinfo("store", "7000", NULL, &store) != 0) return false;
  const int connection = socket(store->ai_family, SOCK_STREAM, 0);
  const struct timeval timeout = {1, 0};
  setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  ssize_t size = 0;
  if (connect(connection, store->ai_addr, store->ai_addrlen) == 0 &&
      send(connection, line, strlen(line), MSG_NOSIGNAL) > 0) {
    size = recv(connection, reply, kReplySize, MSG_WAITALL);
  }
  close(connection);
  freeaddrinfo(store);
  if (size <= 0 || reply[size - 1] != '\n') return false;
  reply[size - 1] = '\0';
  return true;
}

#endif  // EXAMPLES_WORKLOADS_ASK_H_
