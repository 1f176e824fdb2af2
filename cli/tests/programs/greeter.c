// With an address, greets the TCP and UDP clients of its port 80. Without one, prints the greetings
// of the ports of 127.0.0.1 in the variables GIVEN and OTHER.
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

static int open_socket(const char* host, const char* port, int type,
                       int (*use)(int, const struct sockaddr*, socklen_t)) {
  struct addrinfo* found;
  if (getaddrinfo(host, port, NULL, &found) != 0) exit(2);
  const int fd = socket(found->ai_family, type, 0);
  return use(fd, found->ai_addr, found->ai_addrlen) == 0 ? fd : -1;
}

static void ask(const char* variable) {
  char text[16] = {0};
  const int fd = open_socket("127.0.0.1", getenv(variable), SOCK_STREAM, connect);
  puts(fd >= 0 && read(fd, text, sizeof text - 1) > 0 ? text : "refused");
}

int main(int argc, char** argv) {
  if (argc == 1) {
    ask("GIVEN");
    ask("OTHER");
    return 0;
  }
  struct pollfd fds[] = {{open_socket(argv[1], "80", SOCK_STREAM, bind), POLLIN, 0},
                         {open_socket(argv[1], "80", SOCK_DGRAM, bind), POLLIN, 0}};
  if (listen(fds[0].fd, 8) != 0) return 1;
  fputs("ready\n", stderr);
  while (poll(fds, 2, -1) > 0) {
    struct sockaddr_storage storage;
    struct sockaddr* peer = (struct sockaddr*)&storage;
    socklen_t size = sizeof storage;
    char byte;
    if (fds[0].revents) {
      const int fd = accept(fds[0].fd, peer, &size);
      if (write(fd, "hello", 5) != 5) return 1;
      close(fd);
    } else if (recvfrom(fds[1].fd, &byte, 1, 0, peer, &size) != 1 ||
               sendto(fds[1].fd, "hello", 5, 0, peer, size) != 5) {
      return 1;
    }
  }
}
