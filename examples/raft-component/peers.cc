#include "peers.h"

#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

#include "raft-core/message_codec.h"

namespace {

constexpr uint16_t kPort = 7000;
constexpr size_t kMostBytes = 16 << 20;

struct Outbox {
  std::mutex mutex;
  std::condition_variable filled;
  std::string bytes;
};

bool ReadAll(int connection, void* buffer, size_t size) {
  return recv(connection, buffer, size, MSG_WAITALL) == static_cast<ssize_t>(size);
}

void ReadMessages(int connection, void (*receive)(raft::Message)) {
  for (uint32_t size = 0; ReadAll(connection, &size, sizeof size) && ntohl(size) <= kMostBytes;) {
    std::string bytes(ntohl(size), '\0');
    raft::Message message;
    if (!ReadAll(connection, bytes.data(), bytes.size())) break;
    if (!raft::DecodeMessage(bytes, &message).ok()) break;
    receive(std::move(message));
  }
  close(connection);
}

// Returns -1 if the node is down.
int Connect(const std::string& host) {
  addrinfo hints{};
  hints.ai_family = AF_INET;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(host.c_str(), std::to_string(kPort).c_str(), &hints, &found) != 0) return -1;
  int connection = socket(AF_INET, SOCK_STREAM, 0);
  if (connection >= 0 && connect(connection, found->ai_addr, found->ai_addrlen) != 0)
    close(std::exchange(connection, -1));
  freeaddrinfo(found);
  return connection;
}

void WriteMessages(const std::string& host, Outbox& outbox) {
  for (int connection = -1;;) {
    std::unique_lock lock(outbox.mutex);
    outbox.filled.wait(lock, [&] { return !outbox.bytes.empty(); });
    const std::string bytes = std::exchange(outbox.bytes, {});
    lock.unlock();
    if (connection < 0) connection = Connect(host);
    if (connection < 0) continue;
    const ssize_t sent = send(connection, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent != static_cast<ssize_t>(bytes.size())) close(std::exchange(connection, -1));
  }
}

}  // namespace

bool Listen(void (*receive)(raft::Message)) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(kPort);
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (listener < 0) return false;
  if (bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      listen(listener, SOMAXCONN) != 0) {
    return false;
  }
  std::thread([=] {
    for (;;) {
      const int connection = accept(listener, nullptr, nullptr);
      if (connection >= 0) std::thread(ReadMessages, connection, receive).detach();
    }
  }).detach();
  return true;
}

void SendToPeer(const raft::Message& message) {
  static auto& outboxes = *new std::map<raft::NodeId, Outbox>;
  const auto [entry, is_new] = outboxes.try_emplace(message.to);
  Outbox& outbox = entry->second;
  if (is_new) {
    const std::string host = "node-" + std::to_string(message.to.value());
    std::thread(WriteMessages, host, std::ref(outbox)).detach();
  }
  std::string bytes;
  raft::EncodeMessage(message, &bytes);
  const uint32_t size = htonl(static_cast<uint32_t>(bytes.size()));
  const std::scoped_lock lock(outbox.mutex);
  if (outbox.bytes.size() > kMostBytes) return;
  outbox.bytes.append(reinterpret_cast<const char*>(&size), sizeof size).append(bytes);
  outbox.filled.notify_one();
}
