// Looks up its arguments with DNS queries: musl's, and its own from an IPv6 socket.
#include <arpa/inet.h>
#include <assert.h>
#include <netdb.h>
#include <poll.h>
#include <resolv.h>
#include <stdio.h>
#include <string.h>

static void AskWithMappedAddress(const char *name, const unsigned char *expected, int size) {
  unsigned char query[512], response[512];
  const int length = res_mkquery(0, name, ns_c_in, ns_t_a, NULL, 0, NULL, query, sizeof query);
  struct sockaddr_in6 server = {.sin6_family = AF_INET6, .sin6_port = htons(53)}, source;
  inet_pton(AF_INET6, "::ffff:127.0.0.1", &server.sin6_addr);
  struct pollfd client = {socket(AF_INET6, SOCK_DGRAM | SOCK_NONBLOCK, 0), POLLIN, 0};
  socklen_t room = sizeof source;
  assert(sendto(client.fd, query, length, 0, (void *)&server, sizeof server) == length);
  assert(poll(&client, 1, -1) == 1);
  assert(recvfrom(client.fd, response, sizeof response, 0, (void *)&source, &room) == size);
  assert(memcmp(&source, &server, sizeof server) == 0);
  assert(memcmp(response + 2, expected + 2, size - 2) == 0);
}

int main(int argc, char **argv) {
  for (int i = 1; i < argc; ++i) {
    unsigned char response[512];
    const int size = res_query(argv[i], ns_c_in, ns_t_a, response, sizeof response);
    if (size < 0) {
      printf("%s: %s\n", argv[i], hstrerror(h_errno));
      continue;
    }
    char text[INET_ADDRSTRLEN];
    printf("%s: %s\n", argv[i], inet_ntop(AF_INET, response + size - 4, text, sizeof text));
    AskWithMappedAddress(argv[i], response, size);
  }
  // The failure gives the test a file to replay.
  return 1;
}
