// A server hands out ticket numbers over UDP, and a client checks that none comes twice.
#include <backtab/assert.h>
#include <err.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static void serve(int udp, const struct addrinfo *server) {
  if (bind(udp, server->ai_addr, server->ai_addrlen) != 0) err(1, "bind");
  char ticket[16] = "";
  const int file = open("/last-ticket", O_RDWR | O_CREAT, 0644);
  if (read(file, ticket, sizeof ticket - 1) < 0 || fsync(open("/", O_RDONLY)) != 0) err(1, "open");
  long last = strtol(ticket, NULL, 10);
  printf("the last ticket on disk is %ld\n", last);
  for (;;) {
    char request[16];
    struct sockaddr client;
    socklen_t size = sizeof client;
    if (recvfrom(udp, request, sizeof request, 0, &client, &size) < 0) err(1, "recvfrom");
    const int length = snprintf(ticket, sizeof ticket, "%ld", ++last);
    if (pwrite(file, ticket, length, 0) != length) err(1, "pwrite");
    // The bug: the reply leaves before the number is durable. To fix it, swap these two lines.
    sendto(udp, ticket, length, 0, &client, size);
    if (fsync(file) != 0) err(1, "fsync");
  }
}

static void take_tickets(int udp, const struct addrinfo *server) {
  for (long last = 0; last < 5;) {
    sendto(udp, "next", 4, 0, server->ai_addr, server->ai_addrlen);
    struct pollfd input = {.fd = udp, .events = POLLIN};
    char reply[16] = "";
    if (poll(&input, 1, 5000) != 1 || recv(udp, reply, sizeof reply - 1, 0) < 0) continue;
    const long ticket = strtol(reply, NULL, 10);
    printf("got ticket %ld\n", ticket);
    BACKTAB_ALWAYS(ticket > last, "no ticket is handed out twice");
    last = ticket;
  }
}

int main(int argc, char **argv) {
  setlinebuf(stdout);
  const struct addrinfo ipv4 = {.ai_family = AF_INET};
  struct addrinfo *server = NULL;
  if (getaddrinfo("server", "7000", &ipv4, &server) != 0) errx(1, "cannot resolve the server");
  const int udp = socket(AF_INET, SOCK_DGRAM, 0);
  if (argc > 1 && strcmp(argv[1], "serve") == 0) {
    serve(udp, server);
  } else {
    take_tickets(udp, server);
  }
}
