#include "raft-wasm/net/poller.h"

#include <gtest/gtest.h>
#include <sys/socket.h>

namespace raftd {
namespace {

struct SocketPair {
  SocketPair() {
    int ends[2] = {-1, -1};
    EXPECT_EQ(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
    near = Descriptor(ends[0]);
    far = Descriptor(ends[1]);
  }
  void MakeReadable() const { EXPECT_EQ(write(far.get(), "x", 1), 1); }

  Descriptor near;
  Descriptor far;
};

class PollerTest : public testing::Test {
 protected:
  PollerTest() { EXPECT_TRUE(poller_.Open().ok()); }

  // Waits with these sockets in the PollSet.
  void Wait(std::initializer_list<const SocketPair*> listed, int events = POLLIN) {
    polled_.Clear();
    for (const SocketPair* const pair : listed) polled_.Add(pair->near.get(), events);
    EXPECT_TRUE(poller_.Wait(&polled_, 0).ok());
  }

  Poller poller_;
  PollSet polled_;
};

TEST_F(PollerTest, ReportsOnlyTheWatchedSocketsThatAreReady) {
  const SocketPair idle;
  SocketPair busy;
  ASSERT_TRUE(poller_.Watch(idle.near, 1, 0, POLLIN));
  ASSERT_TRUE(poller_.Watch(busy.near, 2, 0, POLLIN));
  busy.MakeReadable();
  Wait({});
  ASSERT_EQ(poller_.events().size(), 1U);
  EXPECT_EQ(poller_.events()[0].key, 2U);
  EXPECT_TRUE(poller_.events()[0].readable);
  EXPECT_FALSE(poller_.events()[0].writable);
  ASSERT_TRUE(poller_.Watch(busy.near, 2, POLLIN, 0));
  busy.far.Reset();
  Wait({});
  EXPECT_TRUE(poller_.events().empty());
}

TEST_F(PollerTest, FollowsThePlacesAndEventsOfThePollSet) {
  const SocketPair idle;
  const SocketPair busy;
  busy.MakeReadable();
  Wait({&idle, &busy});
  EXPECT_FALSE(polled_.IsReadable(0));
  EXPECT_TRUE(polled_.IsReadable(1));
  Wait({&busy, &idle});
  EXPECT_TRUE(polled_.IsReadable(0));
  EXPECT_FALSE(polled_.IsReadable(1));
  Wait({&idle});
  EXPECT_FALSE(polled_.IsReadable(0));
  Wait({&idle}, POLLOUT);
  EXPECT_TRUE(polled_.IsWritable(0));
}

TEST_F(PollerTest, TellsANewSocketFromAClosedOneWithTheSameNumber) {
  int number = 0;
  for (int round = 0; round < 2; ++round) {
    const SocketPair listed;
    ASSERT_TRUE(round == 0 || listed.near.get() == number);
    number = listed.near.get();
    listed.MakeReadable();
    Wait({&listed});
    EXPECT_TRUE(polled_.IsReadable(0));
  }
  const SocketPair watched;
  ASSERT_EQ(watched.near.get(), number);
  ASSERT_TRUE(poller_.Watch(watched.near, 1, 0, POLLIN));
  watched.MakeReadable();
  Wait({});
  EXPECT_EQ(poller_.events().size(), 1U);
}

}  // namespace
}  // namespace raftd
