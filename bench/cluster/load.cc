// Clients of a key-value store, natively and in tabs alike. Each has a connection of its own, over
// which it writes a value, waits for the answer, and writes the next.
//
//   load redis|etcd|memcached|http HOST PORT CLIENTS BYTES MS [WARM_UP_MS]
//
// prints how many values of so many bytes were written in a second, and the microseconds that half
// of the writes and 99 of 100 took at most.
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "bench/cluster/conversation.h"

namespace {

using Clock = std::chrono::steady_clock;

constexpr uint32_t kKeys = 100'000;
// Before anything counts: until then a store may have to wake up.
constexpr auto kWarmUp = std::chrono::milliseconds(300);

[[noreturn]] void Fail(const char* what) {
  std::perror(what);
  std::exit(1);
}

struct Client {
  int fd = -1;
  std::unique_ptr<Conversation> conversation;
  std::string input;
  std::string output;
  Clock::time_point asked;
};

int Connect(const addrinfo& address) {
  const int fd = socket(address.ai_family, SOCK_STREAM, 0);
  if (fd < 0 || connect(fd, address.ai_addr, address.ai_addrlen) != 0) Fail("connect");
  const int yes = 1;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
  return fd;
}

// Sends what the client has to say. It is little, and the store reads it.
void Flush(Client* client) {
  for (size_t sent = 0; sent < client->output.size();) {
    const ssize_t taken =
        send(client->fd, client->output.data() + sent, client->output.size() - sent, MSG_NOSIGNAL);
    if (taken < 0) Fail("send");
    sent += static_cast<size_t>(taken);
  }
  client->output.clear();
}

void Receive(Client* client) {
  char buffer[4096];
  const ssize_t received = recv(client->fd, buffer, sizeof buffer, 0);
  if (received < 0) Fail("receive");
  if (received == 0) {
    std::fputs("load: the store has ended a connection\n", stderr);
    std::exit(1);
  }
  client->input.append(buffer, static_cast<size_t>(received));
}

// The time below which this part of them lies.
double Percentile(std::vector<float>* times, double part) {
  const auto place = times->begin() + static_cast<ptrdiff_t>(part * (times->size() - 1));
  std::nth_element(times->begin(), place, times->end());
  return *place;
}

int Run(std::unique_ptr<Conversation> (*talk)(), const addrinfo& address, size_t count, size_t size,
        std::chrono::milliseconds duration, std::chrono::milliseconds warm_up) {
  std::vector<Client> clients(count);
  std::vector<pollfd> polled;
  std::minstd_rand random(1);
  std::string value(size, '\0');
  for (char& each : value) each = static_cast<char>('a' + random() % 26);
  const auto write = [&](Client* client, Clock::time_point now) {
    client->conversation->Write("key:" + std::to_string(random() % kKeys), value, &client->output);
    client->asked = now;
    Flush(client);
  };
  for (Client& client : clients) {
    client.fd = Connect(address);
    client.conversation = talk();
    polled.push_back({client.fd, POLLIN, 0});
  }
  const Clock::time_point start = Clock::now() + warm_up;
  const Clock::time_point end = start + duration;
  for (Client& client : clients) write(&client, Clock::now());
  std::vector<float> times;
  for (Clock::time_point now = Clock::now(); now < end; now = Clock::now()) {
    if (poll(polled.data(), polled.size(), -1) < 0) Fail("poll");
    for (size_t i = 0; i < count; ++i) {
      if (polled[i].revents == 0) continue;
      Client& client = clients[i];
      Receive(&client);
      const Conversation::Outcome outcome =
          client.conversation->Take(&client.input, &client.output);
      if (outcome == Conversation::Outcome::kFailed) {
        std::fprintf(stderr, "load: the store has refused a write: %s\n", client.input.c_str());
        return 1;
      }
      if (outcome == Conversation::Outcome::kNone) {
        Flush(&client);
        continue;
      }
      const Clock::time_point answered = Clock::now();
      if (answered >= start) {
        times.push_back(std::chrono::duration<float, std::micro>(answered - client.asked).count());
      }
      write(&client, answered);
    }
  }
  if (times.empty()) {
    std::fputs("load: no write was answered in time\n", stderr);
    return 1;
  }
  const double seconds = std::chrono::duration<double>(Clock::now() - start).count();
  std::printf("%.0f %.0f %.0f\n", static_cast<double>(times.size()) / seconds,
              Percentile(&times, 0.5), Percentile(&times, 0.99));
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  const std::map<std::string, std::unique_ptr<Conversation> (*)()> protocols = {
      {"redis", TalkToRedis},
      {"etcd", TalkToEtcd},
      {"memcached", TalkToMemcached},
      {"http", TalkHttp}};
  const auto protocol = protocols.find(argc == 7 || argc == 8 ? argv[1] : "");
  if (protocol == protocols.end()) {
    std::fputs("usage: load redis|etcd|memcached|http HOST PORT CLIENTS BYTES MS [WARM_UP_MS]\n",
               stderr);
    return 2;
  }
  addrinfo hints = {};
  hints.ai_family = AF_INET;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* address = nullptr;
  if (const int error = getaddrinfo(argv[2], argv[3], &hints, &address); error != 0) {
    std::fprintf(stderr, "load: %s: %s\n", argv[2], gai_strerror(error));
    return 1;
  }
  return Run(protocol->second, *address, std::strtoul(argv[4], nullptr, 10),
             std::strtoul(argv[5], nullptr, 10), std::chrono::milliseconds(std::atol(argv[6])),
             argc == 8 ? std::chrono::milliseconds(std::atol(argv[7])) : kWarmUp);
}
