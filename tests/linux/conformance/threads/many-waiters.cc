// Several threads wait for one socket. An event may wake only one of them, but none gets lost.
#include <semaphore.h>

#include <functional>
#include <list>

#include "support/epoll.h"
#include "support/threads.h"

namespace {

constexpr int kThreads = 5;

// Has kThreads threads wait in `wait`, calls `wake`, and returns how many waits returned true.
int CountSuccesses(const std::function<bool()>& wait, const std::function<void()>& wake) {
  std::atomic<int> successes = 0;
  {
    std::list<Waiter> threads;
    for (int i = 0; i < kThreads; ++i) threads.emplace_back([&] { successes += wait() ? 1 : 0; });
    wake();
  }
  return successes;
}

int ConnectTo(int server, int type = SOCK_STREAM) {
  const int client = Must("socket", socket(AF_INET, type, 0));
  Address address = LocalOf(server);
  Must("connect", connect(client, address.get(), address.length));
  return client;
}

void ConnectMany(int listener, int count) {
  for (int i = 0; i < count; ++i) ConnectTo(listener);
}

bool Accept(int listener) { return accept(listener, nullptr, nullptr) >= 0; }

void Listeners() {
  Section("accept");
  const int listener = Listen(AF_INET);
  const auto accept_one = [=] { return Accept(listener); };
  Print("a burst", CountSuccesses(accept_one, [=] { ConnectMany(listener, kThreads); }));
  Print("a shutdown", CountSuccesses([=] { return !Accept(listener) && errno == EINVAL; },
                                     [=] { shutdown(listener, SHUT_RD); }));
}

void Connections() {
  Section("recv on a connection");
  const Pair pair = Connect(AF_INET, 1);
  const auto send_bytes = [&] { Send(pair.client, std::string(kThreads, 'x')); };
  const auto receive = [&] { return Receive(pair.server, 1) == "\"x\""; };
  Print("one segment for all", CountSuccesses(receive, send_bytes));
  {
    const Waiter peeking([&] { Receive(pair.server, kThreads + 1, MSG_PEEK | MSG_WAITALL); });
    Print("behind a peek that waits for more", CountSuccesses(receive, send_bytes));
    Send(pair.client, std::string(kThreads + 1, 'y'));
  }
  Receive(pair.server);
  Print("the end",
        CountSuccesses([&] { return Receive(pair.server) == "end"; }, [&] { close(pair.client); }));
}

void Datagrams() {
  Section("recv of datagrams");
  const int server = Must("socket", socket(AF_INET, SOCK_DGRAM, 0));
  Address address = Loopback(AF_INET);
  Must("bind", bind(server, address.get(), address.length));
  const int client = ConnectTo(server, SOCK_DGRAM);
  const auto send_all = [=] {
    for (int i = 0; i < kThreads; ++i) Send(client, "x");
  };
  Print("a burst", CountSuccesses([=] { return Receive(server) == "\"x\""; }, send_all));
}

void ExclusiveEpoll() {
  Section("EPOLLEXCLUSIVE on a listener");
  const int listener = Listen(AF_INET);
  std::atomic<int> woken = 0;
  sem_t accepted;
  sem_init(&accepted, 0, 0);
  const auto wait = [&] {
    Epoll epoll;
    epoll.Add("listener", listener, EPOLLIN | EPOLLEXCLUSIVE);
    epoll.Wait(-1);
    ++woken;
    // Other threads that were woken would still find the connection.
    usleep(20'000);
    return Accept(listener) && sem_post(&accepted) == 0;
  };
  const auto connect_all = [&] {
    ConnectTo(listener);
    sem_wait(&accepted);
    Print("threads that one connection wakes", woken);
    ConnectMany(listener, kThreads - 1);
  };
  Print("a burst for the others", CountSuccesses(wait, connect_all));
}

}  // namespace

int main() {
  Listeners();
  Connections();
  Datagrams();
  ExclusiveEpoll();
}
