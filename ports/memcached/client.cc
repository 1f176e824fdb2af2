// A terminal for memcached's text protocol, since memcached comes without a client. It sends each
// line of its input with CRLF and prints what the server sends.
//
// Usage: client HOST PORT
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <string>
#include <string_view>

namespace {

// Returns a connected socket, or -1 after printing the error.
int Connect(const char* host, const char* port) {
  addrinfo hints{};
  hints.ai_family = AF_INET;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* address = nullptr;
  if (const int error = getaddrinfo(host, port, &hints, &address); error != 0) {
    std::fprintf(stderr, "%s: %s\n", host, gai_strerror(error));
    return -1;
  }
  const int server = socket(AF_INET, SOCK_STREAM, 0);
  const bool connected = server >= 0 && connect(server, address->ai_addr, address->ai_addrlen) == 0;
  if (!connected) std::perror(host);
  freeaddrinfo(address);
  return connected ? server : -1;
}

// Sends `input` with CRLF line endings. Returns whether it succeeded.
bool SendLines(int server, std::string_view input) {
  std::string lines;
  for (const char c : input) {
    if (c == '\n') lines += '\r';
    if (c != '\r') lines += c;
  }
  for (std::string_view rest = lines; !rest.empty();) {
    const ssize_t count = write(server, rest.data(), rest.size());
    if (count < 0) return false;
    rest.remove_prefix(static_cast<size_t>(count));
  }
  return true;
}

// Relays until the server closes the connection. Returns false, with errno set, on an error.
bool Relay(int server) {
  std::array<pollfd, 2> watched{{{server, POLLIN, 0}, {STDIN_FILENO, POLLIN, 0}}};
  std::array<char, 4096> buffer{};
  for (nfds_t open = watched.size();;) {
    std::fflush(stdout);
    if (poll(watched.data(), open, -1) < 0) return false;
    const bool is_reply = watched[0].revents != 0;
    const ssize_t count = read(is_reply ? server : STDIN_FILENO, buffer.data(), buffer.size());
    if (count < 0) return false;
    const std::string_view text(buffer.data(), static_cast<size_t>(count));
    if (is_reply) {
      if (text.empty()) return true;
      std::fwrite(text.data(), 1, text.size(), stdout);
    } else if (text.empty()) {
      open = 1;
      shutdown(server, SHUT_WR);
    } else if (!SendLines(server, text)) {
      return false;
    }
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3) {
    std::fprintf(stderr, "usage: client HOST PORT\n");
    return 2;
  }
  const int server = Connect(argv[1], argv[2]);
  if (server < 0) return 1;
  std::printf("connected to %s:%s\n", argv[1], argv[2]);
  if (Relay(server)) return 0;
  std::perror(argv[1]);
  return 1;
}
