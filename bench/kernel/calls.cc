// Times system calls that do not wait, and prints NAME NANOSECONDS for each. `calls PREFIX` times
// only those whose name begins so. ../disk/files.cc has the calls on files.
#include <arpa/inet.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <string>
#include <utility>

#include "../support/measure.h"

namespace {

using bench::Measure;

char data[4096];

template <typename Result>
Result Require(Result result, const char* what) {
  if (result >= 0) return result;
  std::perror(what);
  std::exit(1);
}

// The two ends of a new TCP connection on loopback.
std::pair<int, int> Connect() {
  static sockaddr_in address{};
  auto* const generic = reinterpret_cast<sockaddr*>(&address);
  static const int listener = [generic] {
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    const int result = Require(socket(AF_INET, SOCK_STREAM, 0), "socket");
    Require(bind(result, generic, size), "bind");
    Require(listen(result, 1), "listen");
    Require(getsockname(result, generic, &size), "getsockname");
    return result;
  }();
  const int client = Require(socket(AF_INET, SOCK_STREAM, 0), "socket");
  Require(connect(client, generic, sizeof address), "connect");
  return {client, Require(accept(listener, nullptr, nullptr), "accept")};
}

void MeasureTransfers(const std::string& name, int from, int to) {
  for (const size_t size : {size_t{16}, sizeof data}) {
    Measure(name + "-" + std::to_string(size), [=](uint64_t) {
      Require(write(from, data, size), "write");
      Require(read(to, data, size), "read");
    });
  }
}

// One socket is readable, and the others are idle.
void MeasureEpoll(int idle) {
  const std::string name = "epoll-" + std::to_string(idle);
  if (!name.starts_with(bench::only)) return;
  const int instance = Require(epoll_create1(0), "epoll_create1");
  epoll_event event{EPOLLIN, {}};
  for (int watched = 0; watched <= idle; watched += 2) {
    const auto [client, server] = Connect();
    for (const int end : {client, server}) {
      Require(epoll_ctl(instance, EPOLL_CTL_ADD, end, &event), "epoll_ctl");
    }
    if (watched == 0) Require(write(client, data, 1), "write");
  }
  Measure(name, [&](uint64_t) { Require(epoll_wait(instance, &event, 1, -1), "epoll_wait"); });
}

}  // namespace

int main(int argc, char** argv) {
  if (argc > 1) bench::only = argv[1];
  Measure("clock_gettime", [](uint64_t) {
    timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
  });
  Measure("malloc+free", [](uint64_t) {
    void* volatile block = std::malloc(48);
    std::free(block);
  });

  int ends[2];
  Require(pipe(ends), "pipe");
  MeasureTransfers("pipe", ends[1], ends[0]);
  Require(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), "socketpair");
  MeasureTransfers("unix", ends[1], ends[0]);
  const auto [client, server] = Connect();
  MeasureTransfers("tcp", client, server);

  Require(write(client, data, 1), "write");
  pollfd polled[] = {{client, POLLIN, 0}, {server, POLLIN, 0}};
  Measure("poll-2", [&](uint64_t) { Require(poll(polled, 2, -1), "poll"); });

  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);
  MeasureEpoll(10);
  MeasureEpoll(10'000);
  return 0;
}
