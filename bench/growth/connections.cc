// How the cost of a connection to another node grows. The peer is bench/net/traffic.cc, which
// echoes on a connection that begins with `e`, and never again looks at one that begins with `i`.

#include <netdb.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <cstdint>
#include <vector>

#include "works.h"

namespace {

int Connect(char purpose) {
  static const addrinfo* const peer = [] {
    addrinfo hints{};
    hints.ai_family = AF_INET;
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    MUST(getaddrinfo(std::getenv("PEER_HOST"), std::getenv("PEER_PORT"), &hints, &found) == 0);
    return found;
  }();
  const int connection = socket(AF_INET, SOCK_STREAM, 0);
  MUST(connect(connection, peer->ai_addr, peer->ai_addrlen) == 0);
  MUST(write(connection, &purpose, 1) == 1);
  return connection;
}

template <typename Wait>
void RoundTrip(int connection, Wait wait) {
  char byte = 'x';
  MUST(write(connection, &byte, 1) == 1);
  wait();
  MUST(read(connection, &byte, 1) == 1);
}

void ConnectAndClose(int size) {
  const auto once = [](uint64_t) {
    const int connection = Connect('e');
    RoundTrip(connection, [] {});
    MUST(close(connection) == 0);
  };
  for (int i = 0; i < size; i++) once(0);
  bench::Report(once);
}

// The first connection echoes, and the others are idle.
std::vector<pollfd> ConnectMany(int size) {
  std::vector<pollfd> all;
  for (int i = 0; i <= size; i++) {
    all.push_back({Connect(i == 0 ? 'e' : 'i'), POLLIN, 0});
    // The peer's backlog must not overflow.
    if (i % 100 == 0) RoundTrip(all[0].fd, [] {});
  }
  return all;
}

void WithEpoll(int size) {
  const std::vector<pollfd> all = ConnectMany(size);
  const int epoll = epoll_create1(0);
  epoll_event event{};
  event.events = EPOLLIN;
  for (const pollfd& each : all) MUST(epoll_ctl(epoll, EPOLL_CTL_ADD, each.fd, &event) == 0);
  bench::Report([&](uint64_t) {
    RoundTrip(all[0].fd, [&] { MUST(epoll_wait(epoll, &event, 1, -1) == 1); });
  });
}

void WithPoll(int size) {
  std::vector<pollfd> all = ConnectMany(size);
  bench::Report([&](uint64_t) {
    RoundTrip(all[0].fd, [&] { MUST(poll(all.data(), all.size(), -1) == 1); });
  });
}

}  // namespace

int main(int argc, char** argv) {
  return bench::Main(
      argc, argv,
      {
          {"connect", 1000, "Connecting to another node, after earlier connections",
           ConnectAndClose},
          {"epoll", 500, "Round trip to another node with `epoll`, beside idle connections",
           WithEpoll},
          {"poll", 500, "Round trip to another node with `poll`, beside idle connections",
           WithPoll},
      });
}
