#include "raft-wasm/net/socket.h"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

namespace raftd {
namespace {

int Option(const Descriptor& socket, int level, int name) {
  int value = 0;
  socklen_t size = sizeof value;
  EXPECT_EQ(getsockopt(socket.get(), level, name, &value, &size), 0);
  return value;
}

// Two ends of a connection.
struct Pair {
  Pair() {
    Descriptor listener;
    uint16_t port = 0;
    EXPECT_TRUE(Listen({"127.0.0.1", 0}, &listener, &port).ok());
    std::vector<SocketAddress> addresses;
    EXPECT_TRUE(Resolve({"127.0.0.1", port}, &addresses).ok());
    EXPECT_TRUE(Connect(addresses[0], &client).ok());
    PollSet polled;
    polled.Add(listener.get(), POLLIN);
    EXPECT_TRUE(polled.Wait(60'000).ok());
    bool exhausted = false;
    server = Accept(listener, &exhausted);
    EXPECT_TRUE(server.ok());
  }

  Descriptor client;
  Descriptor server;
};

// To see a machine vanish, a test would have to wait for minutes.
TEST(Accept, LetsTheSystemFindOutWhoHasVanished) {
  const Pair pair;
  EXPECT_NE(Option(pair.server, SOL_SOCKET, SO_KEEPALIVE), 0);
  EXPECT_EQ(Option(pair.server, IPPROTO_TCP, TCP_KEEPIDLE), 300);
}

TEST(Output, GivesBackTheMemoryOfWhatWasLarge) {
  const Pair pair;
  Output output;
  output.buffer()->assign(8 << 20, 'x');
  std::string received;
  while (output.size() > 0) {
    ASSERT_NE(output.Send(pair.server), Transfer::kFailed);
    while (Receive(pair.client, &received) == Transfer::kDone) continue;
  }
  EXPECT_LE(output.buffer()->capacity(), size_t{1 << 20});
}

TEST(Output, SendsInOrderWhatItKeepsInParts) {
  const Pair pair;
  Output output;
  std::string expected;
  std::string received;
  for (char c = 'a'; c <= 'z'; ++c) {
    expected.append(700'000, c);
    output.buffer()->append(700'000, c);
    EXPECT_LT(output.buffer()->capacity(), size_t{2 << 20});
    if (c % 8 == 0) output.Send(pair.server);
  }
  while (received.size() < expected.size()) {
    ASSERT_NE(output.Send(pair.server), Transfer::kFailed);
    while (Receive(pair.client, &received) == Transfer::kDone) continue;
  }
  EXPECT_EQ(output.size(), 0U);
  EXPECT_TRUE(received == expected);
}

}  // namespace
}  // namespace raftd
