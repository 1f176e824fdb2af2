// Measures a TCP connection from one program to another, natively and in tabs alike; one line each:
// what, how much, unit.
//
//   traffic serve PORT                          answers the others until it is killed
//   traffic round-trips HOST PORT MS            one byte there and back, after a warm-up
//   traffic bulk HOST PORT MS SIZE              writes of SIZE bytes, until the server has them all
//   traffic connects HOST PORT MS               one connection after the other
//   traffic refused HOST PORT MS                the same to a port where nobody listens
//   traffic together HOST PORT MS COUNT         COUNT connections, one byte there and back on each
//   traffic hold HOST PORT COUNT BYTES          COUNT connections, each offered BYTES that nobody
//                                               reads; then sleeps
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace {

// What a client's first byte asks the server to do with the rest.
constexpr char kEcho = 'e';
constexpr char kCount = 'c';
constexpr char kIgnore = 'i';

using Clock = std::chrono::steady_clock;

[[noreturn]] void Die(const char* what) {
  std::perror(what);
  std::exit(1);
}

void Report(const char* what, double amount, const char* unit) {
  std::printf("%s\t%.4g\t%s\n", what, amount, unit);
  std::fflush(stdout);
}

double Microseconds(Clock::duration time) {
  return std::chrono::duration<double, std::micro>(time).count();
}

sockaddr_in Resolve(const char* host, int port) {
  addrinfo hints{};
  hints.ai_family = AF_INET;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(host, nullptr, &hints, &found) != 0) Die(host);
  sockaddr_in address;
  std::memcpy(&address, found->ai_addr, sizeof address);
  freeaddrinfo(found);
  address.sin_port = htons(port);
  return address;
}

// Returns a connected socket, or -1 when nobody listens.
int Connect(const sockaddr_in& address) {
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  if (fd < 0) Die("socket");
  if (connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return fd;
  if (errno != ECONNREFUSED) Die("connect");
  close(fd);
  return -1;
}

int ConnectFor(const sockaddr_in& address, char purpose) {
  const int fd = Connect(address);
  if (fd < 0) Die("connect");
  if (write(fd, &purpose, 1) != 1) Die("write");
  return fd;
}

void WriteAll(int fd, const char* bytes, size_t size) {
  while (size > 0) {
    const ssize_t written = write(fd, bytes, size);
    if (written < 0) Die("write");
    bytes += written;
    size -= written;
  }
}

void ReadByte(int fd) {
  char byte;
  if (read(fd, &byte, 1) != 1) Die("read");
}

// Repeats an operation for that long; returns how often it was done.
long RepeatFor(long milliseconds, const std::function<void()>& operation) {
  const auto end = Clock::now() + std::chrono::milliseconds(milliseconds);
  long count = 0;
  do {
    operation();
    ++count;
  } while (Clock::now() < end);
  return count;
}

int Serve(int port) {
  rlimit descriptors;
  if (getrlimit(RLIMIT_NOFILE, &descriptors) != 0) Die("getrlimit");
  descriptors.rlim_cur = descriptors.rlim_max;
  if (setrlimit(RLIMIT_NOFILE, &descriptors) != 0) Die("setrlimit");
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  const int on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  if (bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) Die("bind");
  if (listen(listener, 1024) != 0) Die("listen");
  std::puts("listening");
  std::fflush(stdout);

  struct Client {
    char purpose = 0;
    uint64_t received = 0;
  };
  std::map<int, Client> clients;
  std::vector<char> buffer(256 * 1024);
  for (;;) {
    std::vector<pollfd> polled{{listener, POLLIN, 0}};
    for (const auto& [fd, client] : clients) {
      if (client.purpose != kIgnore) polled.push_back({fd, POLLIN, 0});
    }
    if (poll(polled.data(), polled.size(), -1) < 0) Die("poll");
    for (const pollfd& ready : polled) {
      if (ready.revents == 0) continue;
      if (ready.fd == listener) {
        const int fd = accept(listener, nullptr, nullptr);
        if (fd >= 0) clients[fd] = {};
        continue;
      }
      Client& client = clients[ready.fd];
      const size_t wanted = client.purpose == 0 ? 1 : buffer.size();
      const ssize_t got = read(ready.fd, buffer.data(), wanted);
      if (got > 0 && client.purpose == 0) {
        client.purpose = buffer[0];
      } else if (got > 0) {
        client.received += got;
        if (client.purpose == kEcho) WriteAll(ready.fd, buffer.data(), got);
      } else {
        if (got == 0 && client.purpose == kCount) {
          WriteAll(ready.fd, reinterpret_cast<const char*>(&client.received),
                   sizeof client.received);
        }
        close(ready.fd);
        clients.erase(ready.fd);
      }
    }
  }
}

void RoundTrips(const sockaddr_in& server, long milliseconds) {
  const int fd = ConnectFor(server, kEcho);
  const auto round_trip = [fd] {
    WriteAll(fd, "x", 1);
    ReadByte(fd);
  };
  // Each run is a new node, whose code the engine has yet to optimize.
  RepeatFor(2 * milliseconds, round_trip);
  const auto start = Clock::now();
  const long count = RepeatFor(milliseconds, round_trip);
  Report("round trip of 1 byte", Microseconds(Clock::now() - start) / count, "µs");
}

void Bulk(const sockaddr_in& server, long milliseconds, size_t size) {
  const int fd = ConnectFor(server, kCount);
  const std::vector<char> bytes(size, 'x');
  const auto start = Clock::now();
  const long count =
      RepeatFor(milliseconds, [&bytes, fd] { WriteAll(fd, bytes.data(), bytes.size()); });
  shutdown(fd, SHUT_WR);
  uint64_t received = 0;
  if (read(fd, &received, sizeof received) != sizeof received) Die("read");
  const double elapsed = Microseconds(Clock::now() - start);
  if (received != count * size) {
    std::fprintf(stderr, "sent %zu bytes, %zu arrived\n", count * size, size_t(received));
    std::exit(1);
  }
  const std::string what = "writes of " + std::to_string(size) + " bytes";
  Report(what.c_str(), count * size / elapsed, "MB/s");
}

void Connects(const sockaddr_in& server, long milliseconds, bool expected) {
  const auto start = Clock::now();
  const long count = RepeatFor(milliseconds, [&server, expected] {
    const int fd = Connect(server);
    if ((fd >= 0) != expected) Die("connect");
    if (fd >= 0) close(fd);
  });
  const double each = Microseconds(Clock::now() - start) / count;
  Report(expected ? "connect" : "connect refused", each, "µs");
}

void Together(const sockaddr_in& server, long milliseconds, int connections) {
  std::vector<pollfd> polled;
  for (int i = 0; i < connections; ++i) {
    polled.push_back({ConnectFor(server, kEcho), POLLIN, 0});
  }
  for (const pollfd& each : polled) WriteAll(each.fd, "x", 1);
  const auto start = Clock::now();
  long replies = 0;
  RepeatFor(milliseconds, [&polled, &replies] {
    if (poll(polled.data(), polled.size(), -1) < 0) Die("poll");
    for (const pollfd& each : polled) {
      if (each.revents == 0) continue;
      ReadByte(each.fd);
      WriteAll(each.fd, "x", 1);
      ++replies;
    }
  });
  const std::string what = "round trips on " + std::to_string(connections) + " connections";
  Report(what.c_str(), replies / (Microseconds(Clock::now() - start) / 1e6), "per s");
}

int Hold(const sockaddr_in& server, int connections, size_t offered) {
  const std::vector<char> bytes(64 * 1024, 'x');
  size_t taken = 0;
  for (int i = 0; i < connections; ++i) {
    const int fd = ConnectFor(server, kIgnore);
    if (fcntl(fd, F_SETFL, O_NONBLOCK) != 0) Die("fcntl");
    for (size_t left = offered; left > 0;) {
      const ssize_t written = write(fd, bytes.data(), std::min(left, bytes.size()));
      if (written <= 0) break;
      left -= written;
      taken += written;
    }
  }
  Report("taken by all connections", taken / 1e6, "MB");
  for (;;) sleep(1000);
}

}  // namespace

int main(int argc, char** argv) {
  const std::string mode = argc > 1 ? argv[1] : "";
  if (mode == "serve" && argc == 3) return Serve(std::atoi(argv[2]));
  if (argc < 5) {
    std::fputs("usage: traffic serve PORT | MODE HOST PORT …\n", stderr);
    return 2;
  }
  const sockaddr_in server = Resolve(argv[2], std::atoi(argv[3]));
  const long amount = std::atol(argv[4]);
  const long size = argc > 5 ? std::atol(argv[5]) : 1;
  if (mode == "round-trips") RoundTrips(server, amount);
  if (mode == "bulk") Bulk(server, amount, size);
  if (mode == "connects") Connects(server, amount, true);
  if (mode == "refused") Connects(server, amount, false);
  if (mode == "together") Together(server, amount, size);
  if (mode == "hold") return Hold(server, amount, size);
  return 0;
}
