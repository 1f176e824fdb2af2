// Clients of a key-value store, natively and in tabs alike. Each has a connection of its own, over
// which it writes a value, waits for the answer, and writes the next.
//
//   load redis|etcd|memcached|http HOST PORT CLIENTS BYTES MS [WARM_UP_MS]
//
// prints how many values of so many bytes were written in a second, and the microseconds that half
// of the writes and 99 of 100 took at most.
//
//   load redis|etcd|memcached|http HOST PORT CLIENTS BYTES trace KEYS
//
// writes so many keys in turn until it is killed. For each write, it prints a line with the times
// of the request and the answer, in milliseconds of the monotonic clock.
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <utility>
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
  uint32_t key = 0;
  Clock::time_point asked;
};

int Connect(const addrinfo& address) {
  const int fd = socket(address.ai_family, SOCK_STREAM, 0);
  if (fd < 0 || connect(fd, address.ai_addr, address.ai_addrlen) != 0) Fail("connect");
  const int yes = 1;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
  return fd;
}

// Sends what the client has to say. It is one request, which fits into the socket's buffers.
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

// Clients that each write a value again as soon as the last one is answered.
class Writers {
 public:
  using Talk = std::unique_ptr<Conversation> (*)();

  // The address is borrowed.
  Writers(Talk talk, const addrinfo* address, size_t count, size_t size,
          std::function<uint32_t()> next_key)
      : talk_(talk),
        address_(address),
        next_key_(std::move(next_key)),
        value_(size, '\0'),
        clients_(count),
        polled_(count) {
    std::minstd_rand random(1);
    for (char& each : value_) each = static_cast<char>('a' + random() % 26);
    for (size_t i = 0; i < count; ++i) Open(i);
  }

  void Start() {
    for (Client& client : clients_) Write(&client, Clock::now());
  }

  // Waits for answers, and calls `written` with the times at which each write was asked and
  // answered. Returns false if the store has refused one. That write is then sent again over a new
  // connection, and its time goes on.
  template <class Written>
  bool Step(const Written& written) {
    if (poll(polled_.data(), polled_.size(), -1) < 0) Fail("poll");
    bool refused = false;
    for (size_t i = 0; i < clients_.size(); ++i) {
      if (polled_[i].revents == 0) continue;
      Client& client = clients_[i];
      Receive(&client);
      switch (client.conversation->Take(&client.input, &client.output)) {
        case Conversation::Outcome::kNone:
          Flush(&client);
          break;
        case Conversation::Outcome::kWritten: {
          const Clock::time_point answered = Clock::now();
          written(client.asked, answered);
          Write(&client, answered);
          break;
        }
        case Conversation::Outcome::kFailed:
          std::fprintf(stderr, "load: the store has refused a write: %s\n", client.input.c_str());
          refused = true;
          close(client.fd);
          Open(i);
          Send(&client);
          break;
      }
    }
    return !refused;
  }

 private:
  void Open(size_t i) {
    Client& client = clients_[i];
    client.fd = Connect(*address_);
    client.conversation = talk_();
    client.input.clear();
    client.output.clear();
    polled_[i] = {client.fd, POLLIN, 0};
  }

  void Write(Client* client, Clock::time_point now) {
    client->key = next_key_();
    client->asked = now;
    Send(client);
  }

  void Send(Client* client) {
    client->conversation->Write("key:" + std::to_string(client->key), value_, &client->output);
    Flush(client);
  }

  const Talk talk_;
  const addrinfo* const address_;
  const std::function<uint32_t()> next_key_;
  std::string value_;
  std::vector<Client> clients_;
  std::vector<pollfd> polled_;
};

int Summarize(Writers* writers, std::chrono::milliseconds duration,
              std::chrono::milliseconds warm_up) {
  const Clock::time_point start = Clock::now() + warm_up;
  std::vector<float> times;
  const auto written = [&](Clock::time_point asked, Clock::time_point answered) {
    if (answered < start) return;
    times.push_back(std::chrono::duration<float, std::micro>(answered - asked).count());
  };
  writers->Start();
  while (Clock::now() < start + duration) {
    if (!writers->Step(written)) return 1;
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

[[noreturn]] void Trace(Writers* writers) {
  const auto milliseconds = [](Clock::time_point time) {
    return std::chrono::duration<double, std::milli>(time.time_since_epoch()).count();
  };
  writers->Start();
  for (;;) {
    writers->Step([&](Clock::time_point asked, Clock::time_point answered) {
      std::printf("%.3f %.3f\n", milliseconds(asked), milliseconds(answered));
    });
    if (std::fflush(stdout) != 0) Fail("print");
  }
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
    std::fputs(
        "usage: load redis|etcd|memcached|http HOST PORT CLIENTS BYTES MS [WARM_UP_MS]\n"
        "       load redis|etcd|memcached|http HOST PORT CLIENTS BYTES trace KEYS\n",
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
  const bool traces = argc == 8 && std::strcmp(argv[6], "trace") == 0;
  std::function<uint32_t()> next_key = [random = std::minstd_rand(1)]() mutable {
    return static_cast<uint32_t>(random() % kKeys);
  };
  if (traces) {
    const auto keys = static_cast<uint32_t>(std::max(std::atol(argv[7]), 1L));
    next_key = [keys, count = uint32_t{0}]() mutable { return count++ % keys; };
  }
  Writers writers(protocol->second, address, std::strtoul(argv[4], nullptr, 10),
                  std::strtoul(argv[5], nullptr, 10), std::move(next_key));
  if (traces) Trace(&writers);
  return Summarize(&writers, std::chrono::milliseconds(std::atol(argv[6])),
                   argc == 8 ? std::chrono::milliseconds(std::atol(argv[7])) : kWarmUp);
}
