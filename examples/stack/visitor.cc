// visitor HOST PORT: asks a web server for its first page until it answers with status 200.
#include <netdb.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <cstdio>
#include <string_view>

namespace {

bool Answers(int server) {
  constexpr std::string_view kRequest = "GET / HTTP/1.0\r\n\r\n";
  if (send(server, kRequest.data(), kRequest.size(), MSG_NOSIGNAL) < 0) return false;
  char status[12] = {};
  if (recv(server, status, sizeof status, MSG_WAITALL) != sizeof status) return false;
  char rest[4096];
  while (recv(server, rest, sizeof rest, 0) > 0) continue;
  return std::string_view(status, sizeof status).ends_with(" 200");
}

bool Visit(const char* host, const char* port) {
  addrinfo wanted = {};
  wanted.ai_family = AF_INET;
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(host, port, &wanted, &found) != 0) return false;
  const int server = socket(AF_INET, SOCK_STREAM, 0);
  // A server that loses power would never answer, nor close the connection.
  const timeval timeout = {30, 0};
  setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  const bool ok = connect(server, found->ai_addr, found->ai_addrlen) == 0 && Answers(server);
  close(server);
  freeaddrinfo(found);
  return ok;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3) {
    std::fputs("Usage: visitor HOST PORT\n", stderr);
    return 2;
  }
  while (!Visit(argv[1], argv[2])) sleep(1);
  std::puts("the site works");
}
