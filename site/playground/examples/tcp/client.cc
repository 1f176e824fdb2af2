// Sends each line that you type to the server, and prints the answer.
// Cut the link under Faults, type a line, and heal the link: TCP delivers the
// line late, but loses nothing.

#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <iostream>
#include <string>

// Returns a connected socket, or -1.
int Connect(const char* host, const char* port) {
  addrinfo wanted{};
  wanted.ai_family = AF_INET;
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(host, port, &wanted, &found) != 0) return -1;
  int server = socket(AF_INET, SOCK_STREAM, 0);
  if (server >= 0 && connect(server, found->ai_addr, found->ai_addrlen) != 0) {
    close(server);
    server = -1;
  }
  freeaddrinfo(found);
  return server;
}

int main(int argc, char** argv) {
  if (argc != 3) {
    std::cerr << "usage: client HOST PORT\n";
    return 2;
  }
  // The server may still be starting.
  int server = -1;
  while ((server = Connect(argv[1], argv[2])) < 0) usleep(50'000);
  std::cout << "Connected to " << argv[1] << ". Type a line.\n";

  for (std::string line; std::getline(std::cin, line);) {
    line += '\n';
    const auto size = static_cast<ssize_t>(line.size());
    if (send(server, line.data(), size, MSG_NOSIGNAL) != size ||
        recv(server, line.data(), size, MSG_WAITALL) != size) {
      std::cerr << "The connection is lost.\n";
      return 1;
    }
    std::cout << line;
  }
}
